// Virtual time.
// After commandTimeoutMs, a committed command resolves although the node's image lacks its records.
import { setTimeout as delay } from 'node:timers/promises'
import { openStore } from '@quorate/store'
import { laggingTransport } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { coordination, joinCluster } from '../src/index.ts'

/** An instance on the leader, and one whose image can lag. */
async function start(t: Test) {
  const opened = new AsyncDisposableStack()
  t.teardown(() => opened.disposeAsync())
  const network = memoryNetwork()
  const transport = laggingTransport(network.transport('two'))
  const quorum = { peers: { 1: 'one' }, raft: { fetchTimeoutMs: 60_000, requestTimeoutMs: 30_000 } }
  const leader = opened.use(
    await joinCluster({ ...quorum, id: 1, path: t.testdir(), transport: network.transport('one') }),
  )
  const store = opened.use(await openStore(coordination, { ...quorum, transport }))
  const lagging = opened.use(await joinCluster({ store }))
  opened.defer(() => transport.catchUp())
  await lagging.lock('first', () => undefined)
  return { leader, lagging, transport }
}

t.test('sync fails only while the image lags', async (t) => {
  const { leader, lagging, transport } = await start(t)
  transport.lag()
  await leader.config.set('a', 1)
  await t.rejects(lagging.sync(), { code: 'STORE_NO_LEADER' })
  transport.catchUp()
  await lagging.sync()
  t.equal(lagging.config.get('a')?.value, 1)
  const besideWrites = [1, 2, 3].flatMap((value) => [
    leader.config.set('b', value),
    lagging.count('c'),
    lagging.sync(),
  ])
  await t.resolves(Promise.all(besideWrites))
})

t.test(
  'a lock that is requested while the image lags is granted in order after it has caught up',
  async (t) => {
    const { leader, lagging, transport } = await start(t)
    const holders: string[] = []
    transport.lag()
    const first = lagging.lock('x', () => holders.push('lagging'))
    await delay(100)
    const second = leader.lock('x', () => holders.push('leader'))
    await delay(6_000)
    t.same(holders, [])
    transport.catchUp()
    await Promise.all([first, second])
    t.same(holders, ['lagging', 'leader'])
  },
)
