// Virtual time.
import fs, { readFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { parseStoreOptions } from '../../src/api/open/options.ts'
import { command, event, openStore, projection, sharedOrdering, table, upcast } from '../../src/index.ts'
import { SharedTable } from '../support/shared-table.ts'
import { captureWarnings } from '../support/warnings.ts'

const history = 'permanent'
const Noted = event(1, { n: z.int() })
const note = command({ Noted }, Noted.fields, (tx, input) => tx.Noted(input))
const rows = table(2, { n: z.int() }, { key: 'n' })
const fail = () => {
  throw new Error('a bug')
}
const codesOf = (list: readonly { code: string | undefined }[]) => list.map(({ code }) => code)

t.test('a projection that fails after many parked events warns', async (t) => {
  const warnings = captureWarnings(t)
  await using store = await openStore({ Noted, note }, { path: t.testdir(), history })
  await Promise.all(Array.from({ length: 120 }, (_, n) => store.execute.note({ n })))
  await store.consume('mail', { types: ['Noted'] }, fail, { retries: 0, onFailure: 'park' })
  await store.consumers.reached('mail', store.offset)
  t.equal(codesOf(warnings).filter((code) => code === 'STORE_EVENT_PARKED').length, 100)
  await (
    await store.project(projection('sums', { Noted }, { rows }, { Noted: fail }))
  ).failed
  t.ok(codesOf(warnings).includes('STORE_PROJECTION_FAILED'))
})

t.test('a projection that stops at an unreadable event warns with the code of its problem', async (t) => {
  const path = t.testdir()
  {
    await using store = await openStore({ Noted, note }, { path, history })
    await store.execute.note({ n: 1 })
    await store.snapshot()
  }
  const warnings = captureWarnings(t)
  const Renamed = event(3, Noted.fields, { upcasts: [upcast(1, Noted.fields, fail)] })
  await using store = await openStore({ Noted: Renamed }, { path })
  await (
    await store.project(projection('sums', { Noted: Renamed }, { rows }, { Noted: () => {} }))
  ).failed
  t.same(codesOf((await store.status()).problems), ['STORE_PROJECTION_FAILED'])
  t.same(codesOf(warnings).slice(-2), ['STORE_EVENT_UNREADABLE', 'STORE_PROJECTION_FAILED'])
})

t.test('a disk table that cannot commit for lack of descriptors warns', async (t) => {
  const warnings = captureWarnings(t)
  const big = table(1, { n: z.int(), text: z.string() }, { key: 'n', storage: 'disk' })
  const put = command({ big }, big.fields, (tx, row) => tx.big.set(row))
  await using store = await openStore({ big, put }, { path: t.testdir(), tableCacheBytes: 65_536 })
  const { openSync } = fs
  fs.openSync = (path, ...rest) => {
    if (!String(path).includes('table-files')) return openSync(path, ...rest)
    throw Object.assign(new Error('too many open files'), { code: 'EMFILE' })
  }
  syncBuiltinESMExports()
  try {
    await store.execute.put({ n: 1, text: 'x'.repeat(30_000) })
    await until(async () => codesOf((await store.status()).problems).includes('STORE_TABLE_UNWRITABLE'))
    t.ok(codesOf(warnings).includes('STORE_TABLE_UNWRITABLE'))
  } finally {
    fs.openSync = openSync
    syncBuiltinESMExports()
  }
})

t.test('a store that stops on an error without a code warns', async (t) => {
  const warnings = captureWarnings(t)
  const log = sharedOrdering(new SharedTable(() => 0.5).log())
  const { promise, resolve } = Promise.withResolvers()
  Object.defineProperty(log, 'failed', { value: promise })
  await using store = await openStore({ rows }, { log })
  resolve(new Error('the backend is broken'))
  await store.failed
  t.match(warnings, [{ code: 'STORE_FAILED', message: /the backend is broken/ }])
})

t.test('the default logger emits the code of every problem', async (t) => {
  const source = readFileSync(new URL('../../src/problems/problem.ts', import.meta.url), 'utf8')
  const codes = Array.from(source.matchAll(/^ {2}\| '(\w+)'$/gm), (match) => match[1])
  t.ok(codes.length >= 27)
  const warnings = captureWarnings(t)
  const { logger } = parseStoreOptions({ path: 'unused' })
  for (const code of codes) logger.warn({ code }, 'the same message')
  t.same(codesOf(warnings), codes)
})
