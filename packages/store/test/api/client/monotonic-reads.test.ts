import t, { type Test } from 'tap'
import { threeVoters } from '../../support/client-site.ts'

/** The client has read 12 rows from node 1, which has stopped. Node 2 has only ten. */
async function besideLaggingNode(t: Test) {
  const site = await threeVoters(t)
  const user = site.connect(['n1', 'n2', 'n3'])
  const read = () => site.clock.settle(user.client.read.count({}))
  site.network.partition(['n2'], ['n1', 'n3'])
  await site.write(1, 10, 2)
  await site.clock.settle(site.nodes[3].barrier())
  t.equal(await read(), 12)
  await site.stop(1)
  return { ...site, ...user, read }
}

t.test('a read skips a node that is behind an earlier one', async (t) => {
  const { read, warnings } = await besideLaggingNode(t)
  t.same([await read(), await read(), warnings], [12, 12, []])
})

t.test('reads go back with one warning if every node is behind', async (t) => {
  const { read, stop, warnings, asked } = await besideLaggingNode(t)
  await stop(3)
  t.equal(await read(), 10)
  const { length } = asked
  t.equal(await read(), 10)
  t.same([new Set(asked.slice(length)), warnings], [new Set(['n2']), ['STORE_NODE_BEHIND']])
})

t.test("a client's own writes do not move its reads", async (t) => {
  const { clock, connect, network } = await threeVoters(t)
  const { client, warnings } = connect(['n2', 'n1'])
  await clock.settle(client.execute.count({}))
  network.partition(['n2'], ['n1', 'n3'])
  await clock.settle(client.execute.put({ id: 10, text: '' }))
  t.same([await clock.settle(client.read.count({})), warnings], [10, []])
})
