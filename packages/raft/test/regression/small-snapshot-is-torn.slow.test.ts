import { DatabaseSync } from 'node:sqlite'
import type { Batch } from '@quorate/base'
import { openMemorySnapshots } from '@quorate/log/memory'
import t, { type Test } from 'tap'
import { type Any, hang } from '../../../base/test/support/recorder.ts'
import { readPreamble } from '../../src/driver/snapshots/preamble.ts'
import { oneVoter, textsOf } from '../callbacks/voter.ts'

/** A state whose generator reads it live, and gives the number of writes twice: before and after its first `yield`. */
interface Live {
  readonly write: () => void
  readonly pieces: () => Generator<Uint8Array>
}

const states: Record<string, (t: Test) => Live> = {
  'a size and then the entries'() {
    const entries = new Set<number>()
    return {
      write: () => void entries.add(entries.size + 1),
      *pieces() {
        yield Buffer.of(entries.size)
        for (const entry of entries) yield Buffer.of(entry)
      },
    }
  },
  'a transaction on the connection of apply'(t) {
    const database = new DatabaseSync(':memory:')
    t.teardown(() => database.close())
    database.exec('create table writes (id)')
    const count = (): Buffer => Buffer.of(database.prepare('select * from writes').all().length)
    return {
      write: () => database.exec('begin; insert into writes values (1); commit'),
      *pieces() {
        database.exec('begin')
        yield count()
        // Exactly one block in all.
        yield Buffer.alloc(65_534)
        yield count()
        database.exec('commit')
      },
    }
  },
  'a position and then a count'() {
    let count = 0
    return {
      write: () => void (count += 1),
      *pieces() {
        yield Buffer.of(count)
        yield Buffer.of(count)
      },
    }
  },
}

const forms = {
  generator: ({ pieces }: Live) => pieces,
  'async generator': ({ pieces }: Live) =>
    async function* () {
      yield* pieces()
    },
  'generator of promises': ({ pieces }: Live) =>
    function* () {
      for (const piece of pieces()) yield Promise.resolve(piece)
    },
  'function that returns a generator': (live: Live) => () => live.pieces(),
  'function that returns an async generator': (live: Live) => (): unknown => forms['async generator'](live)(),
}

const boundaries = { isBoundary: () => true, pending: () => undefined }
const causes = {
  size: { options: { snapshotIntervalBytes: 100_000 }, expected: ['1 1'] },
  request: { options: {}, expected: ['1 1'] },
  boundaries: { options: { boundaries }, expected: ['1 1', '2 2', '3 3'] },
}

/** Commits three writes at once while no file can be created. @returns the first and last byte of each snapshot */
async function snapshotsOf(t: Test, live: Live, methods: object, cause: string, options: object) {
  const snapshots = await openMemorySnapshots()
  const begun = Promise.withResolvers<void>()
  const created = Promise.withResolvers<void>()
  const create = snapshots.create.bind(snapshots)
  snapshots.create = (snapshot) => {
    begun.resolve()
    return created.promise.then(() => create(snapshot))
  }
  let writes = 0
  let requested: Promise<unknown> | undefined
  const apply = (batches: Batch[]): void => {
    for (const _ of textsOf(batches)) {
      live.write()
      writes += 1
    }
  }
  // The second `apply` is due as soon as the requested snapshot has begun.
  const ready = (): Promise<void> | undefined => {
    if (cause !== 'request' || writes !== 1 || requested !== undefined) return undefined
    requested = node.raft.snapshot()
    return begun.promise
  }
  const { clock, open } = oneVoter(t)
  const node: Any = await open(
    { apply, ready, ...methods },
    { snapshots, snapshotRetainCount: 9, ...options },
  )
  // Each is large enough for an `apply` of its own.
  const written = Promise.allSettled([1, 2, 3].map(() => node.raft.submit(Buffer.alloc(140_000))))
  await clock.advance(100)
  created.resolve()
  await clock.settle(Promise.all([written, requested]))
  await clock.advance(100)
  const found: string[] = []
  for (const snapshot of snapshots.all) {
    const { body } = await readPreamble(snapshots.contents(snapshot))
    const bytes = Buffer.concat(await Array.fromAsync(body))
    found.push(`${bytes[0]} ${bytes.at(-1)}`)
  }
  await node.close()
  await snapshots.close()
  return { writes, found }
}

for (const [state, liveOf] of Object.entries(states))
  for (const [form, snapshotOf] of Object.entries(forms))
    t.test(`a small snapshot sees one state: ${form}, with ${state}`, async (t) => {
      for (const [cause, { options, expected }] of Object.entries(causes))
        for (const awaitsApply of [false, true]) {
          const live = liveOf(t)
          t.strictSame(
            await snapshotsOf(t, live, { snapshot: snapshotOf(live), awaitsApply }, cause, options),
            { writes: 3, found: expected },
            `by ${cause}, awaitsApply: ${awaitsApply}`,
          )
        }
    })

t.test('a small snapshot at a boundary sees one state after it has waited for a slow one', async (t) => {
  const read = Promise.withResolvers<void>()
  const seen: number[][] = []
  let count = 0
  const methods = {
    apply: (batches: Batch[]) => void (count += textsOf(batches).length),
    async *snapshot() {
      const before = count
      if (before === 1) return await read.promise
      for (let piece = 0; piece < 10; piece++) yield Buffer.of(piece)
      seen.push([before, count])
    },
  }
  const { clock, open } = oneVoter(t)
  const { raft } = await open(methods, { boundaries })
  const written = Promise.all([1, 2, 3].map(() => raft.submit(Buffer.alloc(140_000))))
  await clock.advance(100)
  read.resolve()
  await clock.settle(written)
  t.strictSame(seen.flat(), [2, 2, 3, 3])
})

t.test('writes continue beside an iterator that waits for I/O', async (t) => {
  const snapshot = () => ({ [Symbol.asyncIterator]: () => ({ next: hang }) })
  const node = await oneVoter(t).open({ snapshot }, { snapshotIntervalBytes: 1 })
  t.equal(await node.write('a'), 'committed')
})

t.test('only the first block of a large snapshot is read at once', async (t) => {
  let pieces = 0
  let atOnce = 0
  function* snapshot() {
    queueMicrotask(() => (atOnce = pieces))
    while (++pieces < 1_000) yield Buffer.alloc(1_024)
  }
  await (await oneVoter(t).open({ snapshot })).snapshot()
  t.equal(atOnce, 65)
})
