// Virtual time.
// Own process: it changes the tuning of every event index.
import { cpSync, existsSync, readdirSync } from 'node:fs'
import { systemClock } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { openLevelStorage } from '../../src/event-index/key-value/level-storage.ts'
import { command, event, openStore } from '../../src/index.ts'
import { DiskFiles } from '../../src/sorted-files/disk-files.ts'
import { ledger } from '../support/ledger.ts'
import { captureWarnings } from '../support/warnings.ts'
import { flush, openHistory, projectionError, tune, writeNext, wrongAnswers } from './model.ts'

const dayMs = 86_400_000
const filesIn = (path: string, kind: string) =>
  readdirSync(`${path}/event-index`).filter((name) => name.startsWith(kind))

for (const [seed, hashBits] of [0, 4, 46].entries()) {
  t.test(
    `queries, conditions and keys agree with a filter, across merges and restarts, with a hash of ${hashBits} bits`,
    async (t) => {
      tune({ hashBits })
      const [path, random, warnings] = [t.testdir(), seededRandom(seed), captureWarnings(t)]
      for (let restarts = 0; restarts < 3; restarts++) {
        await using store = await openHistory(path)
        for (let writes = 0; writes < 20; writes++) {
          await writeNext(store)
          // The queries run beside the flush and the merges that follow it.
          const flushed = random.chance(0.7) && flush(store)
          t.same(await wrongAnswers(store, random, 2), [])
          await flushed
        }
        t.equal(await projectionError(store), 0)
      }
      t.ok(filesIn(path, 'events-').length > 3 && filesIn(path, 'sorted-').length < 12)
      t.equal(filesIn(path, 'checkpoint-').length, 1)
      t.same(warnings, [])
    },
  )
}

t.test('an index of version 3 serves without a rebuild', async (t) => {
  const [path, warnings] = [t.testdir(), captureWarnings(t)]
  cpSync(`${import.meta.dirname}/../fixtures/event-index-3`, path, { recursive: true })
  const before = filesIn(path, '').filter((name) => /^(events|receipts|sorted)-/.test(name))
  await using store = await openHistory(path, {
    clock: { ...systemClock, wallTime: () => 1_800_000_000_000 },
  })
  t.equal(store.offset, 60)
  t.same(await wrongAnswers(store, seededRandom(1), 20), [])
  t.equal(await projectionError(store), 0)
  t.same([before.filter((name) => !existsSync(`${path}/event-index/${name}`)), warnings], [[], []])
})

for (const kind of ['events-', 'receipts-']) {
  t.test(`a file ${kind}* from a copy of the store that has diverged is not trusted`, async (t) => {
    tune({ postingsPerFile: 1 })
    const [path, warnings] = [t.testdir(), captureWarnings(t)]
    const open = (name: string) => openStore(ledger, { path: `${path}/${name}`, history: 'permanent' })
    const deposit = async (name: string, account: string) => {
      await using store = await open(name)
      const offset = await store.execute.deposit({ account, cents: 1 }, { idempotencyKey: account })
      return [offset, (await Array.fromAsync(store.events({ tags: [`account:${account}`] }))).length]
    }
    await deposit('own', 'ann')
    cpSync(`${path}/own`, `${path}/copy`, { recursive: true })
    const first = await deposit('own', 'bob')
    await deposit('copy', 'eve')
    for (const name of filesIn(`${path}/copy`, kind))
      cpSync(`${path}/copy/event-index/${name}`, `${path}/own/event-index/${name}`)
    t.same(await deposit('own', 'bob'), first)
    t.match(warnings, [{ code: 'STORE_INDEX_DAMAGED' }])
  })
}

t.test('an index in a key-value database keeps serving', async (t) => {
  const [path, random] = [t.testdir(), seededRandom(1)]
  await (await openHistory(path)).close()
  // Release 0.4 creates its database among the files of a later release.
  await (await openLevelStorage(`${path}/event-index`)).close()
  await using store = await openHistory(path)
  for (let writes = 0; writes < 10; writes++) await writeNext(store)
  t.same(await wrongAnswers(store, random, 20), [])
})

t.test('adding an event reads no file', async (t) => {
  tune({ postingsPerFile: 1_000 })
  await using store = await openHistory(t.testdir())
  for (let writes = 0; writes < 15; writes++) await writeNext(store).then(() => flush(store))
  const reads = t.capture(DiskFiles.prototype, 'read')
  await store.execute.write({ after: store.offset })
  t.same(reads(), [])
})

t.test('a page of large events reads little more than a mebibyte', async (t) => {
  const Noted = event(1, { text: z.string() })
  const note = command({ Noted }, {}, (tx) => tx.Noted({ text: 'x'.repeat(15_000) }))
  await using store = await openStore({ Noted, note }, { path: t.testdir(), history: 'permanent' })
  await Promise.all(Array.from({ length: 300 }, () => store.execute.note()))
  await Array.fromAsync(store.events({ backwards: true, limit: 1 }))
  await flush(store)
  const reads = t.capture(DiskFiles.prototype, 'read', Reflect.get(DiskFiles.prototype, 'read'))
  for await (const _ of store.events()) break
  const bytes = reads().reduce((sum, { args }) => sum + args[2].length, 0)
  t.ok(bytes > 0 && bytes < 1_100_000, `${bytes} bytes`)
})

async function withExpiredKeys(path: string) {
  tune({ segmentBytes: 64 })
  const clock = { ...systemClock, aheadMs: 0, wallTime: () => Date.now() + clock.aheadMs }
  const store = await openHistory(path, { clock })
  for (let writes = 0; writes < 10; writes++) await writeNext(store).then(() => flush(store))
  const before = filesIn(path, 'receipts-')
  clock.aheadMs = 9 * dayMs
  await writeNext(store).then(() => flush(store))
  return { store, clock, left: before.filter((name) => existsSync(`${path}/event-index/${name}`)) }
}

t.test('the files of expired keys are deleted, and newer keys stay', async (t) => {
  captureWarnings(t)
  const path = t.testdir()
  const { store, left } = await withExpiredKeys(path)
  await using _ = store
  t.equal(left.length, 1)
  for (let writes = 0; writes < 30; writes++) await writeNext(store).then(() => flush(store))
  const { offset } = store
  await store.execute.write({ after: 200 }, { idempotencyKey: '200' })
  t.equal(store.offset, offset)
  await store.execute.write({ after: offset }, { idempotencyKey: '0' })
  t.equal(store.offset, offset + 20)
})

t.test('keys that a wrong clock has let expire return when it is corrected', async (t) => {
  captureWarnings(t)
  const { store, clock } = await withExpiredKeys(t.testdir())
  await using _ = store
  clock.aheadMs = 0
  t.equal(await store.execute.write({ after: 0 }, { idempotencyKey: '0' }), 0)
  t.equal(store.offset, 220)
})
