// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { restoreStore } from '../../src/index.ts'
import { archived, MemoryBucket } from '../support/archiving.ts'
import { people } from '../support/people.ts'
import { threeNodes } from '../support/three-nodes.ts'

/** Node 3 leads, and the second of its two rows waits for the next chunk. */
async function withUnsentRow(t: Test, optionsOf: (id: number) => object = () => ({})) {
  const nodes = await threeNodes(t)
  const { node, logged } = nodes
  const bucket = new MemoryBucket()
  await nodes.openAll(people, (id) => ({ archive: { bucket, intervalMs: 10_000 }, ...optionsOf(id) }))
  await node(3).execute.describe({ user: 'ann', text: 'base' })
  await archived(node(3))
  await node(3).execute.describe({ user: 'ann', text: 'chunk' })
  await archived(node(3))
  await node(3).execute.describe({ user: 'bob', text: 'unsent' })
  const outcome = async () => {
    bucket.isAway = false
    await using restored = await restoreStore(people, { bucket }, { path: `${t.testdirName}/restored` })
    const warnings = logged
      .filter(({ code }) => code.includes('ARCHIVE'))
      .map(({ id, code }) => `${id} ${code}`)
    return { rows: restored.image.profiles.size, warnings }
  }
  const close = async (ids: readonly number[], pauseMs: number): Promise<void> => {
    for (const id of ids)
      await node(id)
        .close()
        .then(() => sleep(pauseMs))
  }
  return { node, bucket, close, outcome }
}

for (const order of [
  [1, 2, 3],
  [3, 1, 2],
])
  t.test(`closing ${order.join()} one by one archives every write`, async (t) => {
    const { close, outcome } = await withUnsentRow(t)
    await close(order, 4_000)
    t.same(await outcome(), { rows: 2, warnings: [] })
  })

t.test('the last leader warns if it cannot reach the bucket, and its followers do not', async (t) => {
  const { bucket, close, outcome } = await withUnsentRow(t)
  await close([1, 2], 4_000)
  bucket.isAway = true
  await close([3], 0)
  t.same(await outcome(), { rows: 1, warnings: ['3 STORE_ARCHIVE_STALLED'] })
})

t.test('the last leader needs no bucket if its writes are archived', async (t) => {
  const { node, bucket, close, outcome } = await withUnsentRow(t)
  await archived(node(3))
  await close([1, 2], 4_000)
  bucket.isAway = true
  await close([3], 0)
  t.same(await outcome(), { rows: 2, warnings: [] })
})

t.test('a former leader leaves its writes to its successor', async (t) => {
  const { node, bucket, close, outcome } = await withUnsentRow(t)
  await node(3).members.transferLeadership(1)
  bucket.isAway = true
  await close([3], 0)
  bucket.isAway = false
  await close([2, 1], 4_000)
  t.same(await outcome(), { rows: 2, warnings: [] })
})

t.test('a former leader sends its writes if its successor closes before its first commit', async (t) => {
  const network = memoryNetwork({ latencyMs: 20 })
  const peers = { 1: 'node-1', 2: 'node-2', 3: 'node-3' }
  const { node, outcome } = await withUnsentRow(t, (id) => ({
    peers,
    transport: network.transport(`node-${id}`),
  }))
  await node(3).members.transferLeadership(1)
  const startMs = performance.now()
  await Promise.all([1, 2, 3].map((id) => node(id).close()))
  t.ok(performance.now() - startMs < 1_000, 'it waits for no timeout')
  t.same(await outcome(), { rows: 2, warnings: [] })
})

t.test('a removed leader leaves the first base to the successor that is being elected', async (t) => {
  const network = memoryNetwork({ latencyMs: 5 })
  const nodes = await threeNodes(t)
  const { node, logged } = nodes
  const archive = { bucket: new MemoryBucket() }
  const peers = { 1: 'node-1', 2: 'node-2', 3: 'node-3' }
  await nodes.openAll(people, (id) => ({ archive, peers, transport: network.transport(`node-${id}`) }))
  await node(3).execute.describe({ user: 'ann', text: 'first' })
  await node(3).members.remove(3)
  const startMs = performance.now()
  await node(3).close()
  t.ok(performance.now() - startMs < 500, `it closed after ${performance.now() - startMs} ms`)
  await archived(node(1))
  t.same(
    logged.filter(({ code }) => code.includes('ARCHIVE')),
    [],
  )
})

t.test(
  'the followers send the writes of a leader that is lost, if they close before an election',
  async (t) => {
    const network = memoryNetwork()
    const peers = { 1: 'node-1', 2: 'node-2', 3: 'node-3' }
    const { node, close, outcome } = await withUnsentRow(t, (id) => ({
      peers,
      transport: network.transport(`node-${id}`),
    }))
    await Promise.all([1, 2].map((id) => node(id).barrier()))
    for (const id of [1, 2]) network.block('node-3', `node-${id}`)
    await close([1, 2], 0)
    t.same(await outcome(), { rows: 2, warnings: [] })
  },
)
