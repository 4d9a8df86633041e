import { errorCode } from '@quorate/base'
import t from 'tap'
import { moveStore } from '../../../src/index.ts'
import { threeVoters } from '../../support/client-site.ts'

t.test('a command that finds no leader has the last failure as its cause', async (t) => {
  const { clock, connect } = await threeVoters(t)
  const { client } = connect(['n1', 'n2'], { clusterId: 'another' })
  const error = await clock.settle(client.execute.count({}).catch((thrown) => thrown))
  t.match(error, { code: 'STORE_NO_LEADER', message: /last failure, at n\d: .*another cluster/ })
  t.equal(error.cause.code, 'INCONSISTENT_CLUSTER_ID')
})

t.test('a command without a route to the leader names its address', async (t) => {
  const { clock, connect, network } = await threeVoters(t)
  network.block('client', 'n1')
  await t.rejects(clock.settle(connect(['n2']).client.execute.count({})), { message: /at n1/ })
})

t.test('the search does not wait for addresses that are no longer voters', async (t) => {
  const { clock, connect, network, nodes } = await threeVoters(t)
  const retired = Array.from({ length: 9 }, (_, index) => `retired ${index}`)
  for (const host of retired) {
    await network.transport(host).listen(host, () => new Promise(() => undefined))
    network.block('client', host)
  }
  const { client } = connect(['n1', ...retired])
  await clock.settle(client.execute.count({}))
  await clock.settle(nodes[1].members.transferLeadership(2))
  t.equal(await clock.settle(client.execute.count({}), 400), 10)
})

t.test('an idle client stops searching, and its next call searches again', async (t) => {
  const { clock, connect, open, stop } = await threeVoters(t)
  for (const id of [1, 2]) await stop(id)
  const { client, asked } = connect(['n1', 'n2', 'n3'])
  await t.rejects(clock.settle(client.execute.count({})), { code: 'STORE_NO_LEADER' })
  await clock.advance(2_000)
  const { length } = asked
  await clock.advance(10_000)
  t.equal(asked.length, length)
  await clock.settle(open(1).then((node) => node.barrier()))
  t.equal(await clock.settle(client.execute.count({})), 10)
})

t.test('a request about members keeps a search alive until a slow node responds', async (t) => {
  const { clock, connect } = await threeVoters(t, { latencyMs: 150 })
  t.equal((await clock.settle(connect(['n2']).client.members.list())).length, 3)
})

t.test('a writer finds the target of a move among its peers', async (t) => {
  const { clock, connect, nodes, open } = await threeVoters(t)
  const { client } = connect(['n1', 'n2', 'n3', 'n4'])
  await clock.settle(client.execute.count({}))
  await clock.settle(open(4, { voters: [4], open: (options) => moveStore(nodes[1], options) }))
  const outcomes: unknown[] = []
  for (let id = 10; id < 16; id++) {
    outcomes.push(await clock.settle(client.execute.put({ id, text: '' }).catch(errorCode)))
    await clock.advance(100)
  }
  t.same(outcomes.slice(3), [undefined, undefined, undefined])
  t.ok(nodes[4].image.notes.get(15))
})

t.test('a request about members names the failure that hides the leader', async (t) => {
  const { clock, connect } = await threeVoters(t)
  const { client } = connect(['n1'], { clusterId: 'other' })
  const error = await clock.settle(client.members.list().catch((thrown: unknown) => thrown))
  t.match(error, { code: 'STORE_NO_LEADER', cause: { code: 'INCONSISTENT_CLUSTER_ID' } })
})
