// Virtual time.
import { errorCode, silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { command, event, fold, openStore, table } from '../../../src/index.ts'
import { MemoryGuard } from '../../../src/node/leader/memory-guard.ts'
import { Leader } from '../../support/leader.ts'
import { threeNodes } from '../../support/three-nodes.ts'
import { inMemory } from '../../support/versions.ts'
import { captureWarnings } from '../../support/warnings.ts'

const id = z.int()
const rows = table(1, { id, text: z.string() }, { key: 'id' })
const text = 'x'.repeat(10_000)
const Added = event(2, { id }).changes({ rows }, (tx, added) => tx.rows.set({ ...added, text }))
const list = fold(
  3,
  { text: z.string() },
  {
    empty: (): readonly string[] => [],
    step: (all, added) => [...all, added.text],
    snapshot: (all) => all.map((each) => ({ text: each })),
  },
)
const definition = {
  rows,
  Added,
  list,
  put: command({ rows }, { id }, (tx, row) => tx.rows.set({ ...row, text })),
  add: command({ Added }, { id }, (tx, row) => tx.Added(row)),
  push: command({ list }, { id }, (tx) => tx.list.record({ text })),
  remove: command({ rows }, { id }, (tx, row) => tx.rows.delete(row.id)),
  count: command({ rows }, {}, (tx) => tx.rows.size),
}
const full = { code: 'STORE_MEMORY_FULL' }

/** @returns how many writes succeeded */
async function fill(write: (row: { id: number }) => Promise<unknown>): Promise<number> {
  for (let count = 0; count < 1000; count++) {
    const error = await write({ id: count }).then(
      () => undefined,
      (reason: unknown) => reason,
    )
    if (errorCode(error) === full.code) return count
    if (error !== undefined) throw error
  }
  return Infinity
}

t.test('a full store warns, refuses growth, and accepts reads, replacements and deletions', async (t) => {
  const warnings = captureWarnings(t)
  const place = inMemory()
  const open = async () => openStore(definition, { ...(await place()), maxImageBytes: 1_000_000 })
  const first = await open()
  t.equal(await fill(first.execute.put), 98)
  t.match(warnings, [{ code: 'STORE_MEMORY_LOW' }])
  await first.close()

  await using store = await open()
  await t.rejects(store.execute.put({ id: 98 }), full, 'also after a restart')
  t.equal(await store.execute.count(), 98)
  await store.execute.put({ id: 0 })
  await store.execute.remove({ id: 0 })
  await store.execute.put({ id: 98 })
  t.equal(store.offset, 101, 'a refused command has written nothing')
})

t.test('the effects of events and the images of folds count too', async (t) => {
  captureWarnings(t)
  for (const name of ['add', 'push'] as const) {
    await using store = await openStore(definition, { ...(await inMemory()()), maxImageBytes: 1_000_000 })
    const count = await fill(store.execute[name])
    t.ok(count > 90 && count < 100, `${name}: ${count}`)
  }
})

t.test('the leader begins to weigh the image when the heap has reached half of the limit', async (t) => {
  const leader = new Leader(definition)
  const ports = { engine: leader.engine, clock: manualClock(), logger: silentLogger }
  const usedBytes = (): number => leader.image.rows.size * text.length
  const heap = { sizeBytes: 1e9, usableBytes: 1e9, usedBytes, collect() {} }
  const guard = new MemoryGuard({ ...ports, limit: () => 1_000_000, heap }, leader.state)
  const count = await fill(async (row) => {
    const before = leader.state
    leader.run('put', row)
    const refusal = guard.admit(before, leader.state, text.length, false)
    if (refusal !== undefined) throw refusal
  })
  t.equal(count, 98)
})

t.test(
  'rows that take 90 times their estimate get the warning, then the refusal, until some are deleted',
  async (t) => {
    const leader = new Leader(definition)
    const codes: unknown[] = []
    const logger = { ...silentLogger, warn: (fields: object) => void codes.push(Reflect.get(fields, 'code')) }
    const usedBytes = (): number => leader.image.rows.size * text.length * 90
    const heap = { sizeBytes: 90e6, usableBytes: 67e6, usedBytes, collect() {} }
    const ports = { engine: leader.engine, clock: manualClock(), logger }
    const guard = new MemoryGuard({ ...ports, limit: () => 40e6, heap }, leader.state)
    const run = async (name: string, row: object): Promise<void> => {
      const before = leader.state
      leader.run(name, row)
      const refusal = guard.admit(before, leader.state, text.length, false)
      if (refusal === undefined) return
      leader.state = before
      throw refusal
    }
    const count = await fill((row) => run('put', row))
    t.ok(count >= 74 && count < 85, `${count} rows`)
    t.same(codes, ['STORE_MEMORY_LOW'])
    for (let id = 0; id < 15; id++) await run('remove', { id })
    await t.resolves(run('put', { id: 0 }))
  },
)

t.test('the limit of the smallest voter applies', async (t) => {
  const cluster = await threeNodes(t)
  await cluster.openAll(definition, (node) => (node === 1 ? { maxImageBytes: 100_000 } : {}))
  t.equal(await fill(cluster.node(2).execute.put), 9)
  await cluster.upgrade(1, definition)
  await t.resolves(cluster.node(2).execute.put({ id: 9 }), 'until it restarts with more')
})
