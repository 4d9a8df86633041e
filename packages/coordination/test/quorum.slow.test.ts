// Virtual time.
import { recoverStore } from '@quorate/store'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { type Cluster, joinCluster } from '../src/index.ts'

const peers = { 1: 'one', 2: 'two', 3: 'three' }

/** With `voters` naming only node 1, the others are observers. */
function service(
  t: Test,
  voters: Record<number, string> = peers,
): { path: string; join: (id: 1 | 2 | 3) => Promise<Cluster> } {
  const path = t.testdir()
  const network = memoryNetwork()
  return {
    path,
    join: (id) =>
      joinCluster({
        path: `${path}/${id}`,
        id,
        peers: voters,
        listen: peers[id],
        transport: network.transport(peers[id]),
      }),
  }
}

t.test('a lock is free on every instance once its call has settled', async (t) => {
  const { join } = service(t, { 1: 'one' })
  const all = await Promise.all([join(1), join(2), join(3)])
  const refused: unknown[] = []
  for (const cluster of all) await cluster.lock('x', () => undefined)
  for (let round = 0; round < 30; round++)
    await all[round % 3]!.lock('x', () => undefined, { wait: false }).catch((error: unknown) =>
      refused.push(error),
    )
  t.same(refused, [])
  for (const cluster of all.toReversed()) await cluster.close()
})

t.test('without awaitRelease a call settles before its release, which joins the next request', async (t) => {
  await using cluster = await service(t, { 1: 'one' }).join(1)
  const holders = (): number[] =>
    [...cluster.queues()].flatMap(({ holders }) => holders.map(({ token }) => token))
  for (let round = 0; round < 3; round++) {
    const token = await cluster.lock('x', (hold) => hold.token, { awaitRelease: false, wait: false })
    t.same(holders(), [token])
  }
  await cluster.lock('x', () => undefined, { wait: false })
  t.same(holders(), [])
})

t.test('sync makes a read linearizable, also right after a restart', async (t) => {
  const { join } = service(t, { 1: 'one' })
  const [one, two, three] = await Promise.all([join(1), join(2), join(3)])
  await three.config.set('a', 1)
  await three.close()
  await t.rejects(three.sync(), { code: 'COORDINATION_CLOSED' })
  await one.config.set('b', 2)

  const restarted = await join(3)
  t.equal(restarted.config.get('a')?.value, 1, 'what it had committed is there at once')
  await restarted.sync()
  t.equal(restarted.config.get('b')?.value, 2)
  for (const cluster of [restarted, two, one]) await cluster.close()
})

t.test('tokens and revisions keep rising after a recovery, and a watcher gets one reset', async (t) => {
  const { path, join } = service(t)
  const [one, two, three] = await Promise.all([join(1), join(2), join(3)])
  await one.config.set('kept', 1)
  await one.close()
  let lostToken = 0
  for (let i = 0; i < 10; i++) lostToken = await two.lock('x', ({ token }) => token)
  const lostRevision = await two.config.set('lost', 1)
  await Promise.all([two.close(), three.close()])

  await recoverStore({ path: `${path}/1`, reason: 'two disks are lost', acceptDataLoss: true })
  await using recovered = await join(1)

  t.ok((await recovered.lock('x', ({ token }) => token)) > lostToken)
  const watch = recovered.config.watch('', { after: lostRevision })[Symbol.asyncIterator]()
  const reset = (await watch.next()).value
  t.match(reset, { isReset: true, settings: { length: 1, 0: { path: 'kept' } } })
  const revision = await recovered.config.set('new', 1)
  t.ok(revision > lostRevision)
  const next = { value: { isReset: false, revision, settings: { length: 1 } } }
  t.match(await watch.next(), next)
  t.match(await recovered.config.watch('', { after: reset.revision })[Symbol.asyncIterator]().next(), next)
})
