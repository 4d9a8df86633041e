// Virtual time.
import { readFileSync, writeFileSync } from 'node:fs'
import { Readable } from 'node:stream'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { fromJson } from '../../../src/api/transfer/event-json.ts'
import { parseTime } from '../../../src/api/transfer/parse-time.ts'
import { command, event, exportEvents, importEvents, openStore, table } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { centsOf, ledger, range } from '../../support/ledger.ts'
import { inside } from '../../support/inside.ts'

const permanent = { history: 'permanent' } as const
const startMs = Date.UTC(2020, 0, 1)
const lineOf = (cents: number, more: object = {}) =>
  JSON.stringify({
    time: new Date(startMs + cents),
    type: 'Deposited',
    data: { account: 'ann', cents },
    ...more,
  })
const streamOf = (lines: string[]) => Readable.from(lines.map((line) => Buffer.from(`${line}\n`)))
const withoutOffsets = async (store: Any) =>
  (await Array.fromAsync<Any>(store.events())).map((event) => Object.assign({}, event, { offset: 0 }))

async function open(t: Test, definition: Any = ledger) {
  const path = t.testdir()
  const store: Any = await openStore(definition, { path: `${path}/store`, ...permanent })
  const importText = (text: string | Buffer) => (
    writeFileSync(`${path}/file`, text),
    importEvents(store, `${path}/file`)
  )
  return Object.assign(store, { path, importText })
}

t.test('every value survives an export and an import, and no transform runs again', async (t) => {
  const fields = {
    at: z.date(),
    cents: z.number().transform((dollars) => dollars * 100),
    big: z.bigint(),
    bytes: z.instanceof(Uint8Array),
    pairs: z.map(z.string(), z.set(z.date())),
    loose: z.unknown(),
  }
  const Odd = event(1, fields, { tags: ({ big }) => [`big:${big}`], writes: 'output' })
  const odd = { Odd, write: command({ Odd }, fields, (tx, input) => tx.Odd(input)) }
  await using from = await open(t, odd)
  const loose = [
    { $date: 'text' },
    { $object: { $bigint: 1n } },
    1e21,
    2 ** 60,
    -0,
    NaN,
    undefined,
    '\u2028\n"',
    null,
  ]
  const input = { at: new Date(-5), cents: 2, big: 2n ** 62n, bytes: Uint8Array.of(0, 255), loose }
  for (const metadata of [{ loose }, undefined])
    await from.execute.write({ ...input, pairs: new Map([['a', new Set([new Date(1)])]]) }, { metadata })
  t.same(await exportEvents(from, `${from.path}/events`), { offset: 2, lines: 2 })
  await using to = await openStore(odd, { path: `${from.path}/other`, ...permanent })
  t.same(await importEvents(to, `${from.path}/events`), { imported: 2, skipped: 0 })
  t.strictSame(await withoutOffsets(to), await withoutOffsets(from))
})

t.test('times are kept, also if they go backwards, and changes run with them', async (t) => {
  const seen = table(1, { cents: z.int(), atMs: z.int() }, { key: 'cents' })
  const Deposited = event(2, ledger.Deposited.fields).changes({ seen }, (tx, { cents }, { now }) =>
    tx.seen.set({ cents, atMs: now }),
  )
  const deposit = command({ Deposited }, Deposited.fields, (tx, input) => tx.Deposited(input))
  const path = t.testdir()
  {
    await using store = await openStore({ seen, Deposited, deposit }, { path, ...permanent })
    await importEvents(store, streamOf([5, 1, 1, 3].map((cents) => lineOf(cents))))
    await store.execute.deposit({ account: 'ann', cents: 9 })
  }
  await using store = await openStore({ seen, Deposited, deposit }, { path, ...permanent })
  const times = (await Array.fromAsync(store.events())).map(({ timeMs }) => timeMs - startMs)
  t.same([times.slice(0, 4), store.image.seen.get(5)?.atMs], [[5, 1, 1, 3], startMs + 5])
  t.ok(Date.now() - startMs - times[4]! < 60_000)
})

t.test(
  'an import resumes after a failure, beside writes to tables, and only with the same lines',
  async (t) => {
    await using store = await open(t)
    const lines = range(0, 2_500).map((cents) => lineOf(cents))
    await t.rejects(importEvents(store, streamOf([...lines.slice(0, 1_200), '{'])), {
      code: 'STORE_IMPORT_INVALID',
      details: { line: 1_201 },
    })
    const conflict = { code: 'STORE_IMPORT_CONFLICT' }
    await t.rejects(importEvents(store, streamOf(lines.slice(1))), conflict)
    await t.rejects(importEvents(store, streamOf(lines.slice(0, 5))), conflict)
    const { commands } = inside(store)
    const call = commands.call.bind(commands)
    let calls = 0
    commands.call = (...args: Any[]) => {
      if (++calls % 700 === 0) void store.execute.setLimit({ account: 'ann', cents: calls })
      return call(...args)
    }
    t.same(await importEvents(store, streamOf(lines)), { imported: 1_500, skipped: 1_000 })
    t.same(await centsOf(store.events()), range(0, 2_500))
    await store.execute.audit()
    t.same(await importEvents(store, streamOf(lines)), { imported: 0, skipped: 2_500 })
    await t.rejects(importEvents(store, streamOf([...lines, lineOf(1)])), conflict)
  },
)

t.test('a history with other events refuses an import', async (t) => {
  await using store = await open(t)
  await store.execute.audit()
  await t.rejects(store.importText(lineOf(1)), { code: 'STORE_IMPORT_CONFLICT' })
  t.equal(store.offset, 1)
})

t.test('a bad line is named, and nothing of its file is written', async (t) => {
  await using store = await open(t)
  for (const [line, message] of [
    ['{"type":', /JSON/],
    ['[]', /one JSON object/],
    [lineOf(1, { type: 'Gone' }), /no event 'Gone'/],
    [lineOf(1, { stream: 'a' }), /'stream' is not one of/],
    [lineOf(1, { data: { account: 'ann', cents: '1' } }), /Deposited.cents/],
    [lineOf(1, { data: { account: 'ann', cents: 1, extra: 1 } }), /extra: there is no such field/],
    [lineOf(1).replace('"cents":1', '"cents":9007199254740993'), /Deposited.cents/],
    [lineOf(1, { tags: ['account:bob'] }), /tag 'account:bob'/],
    [lineOf(1, { recordId: '9' }), /record id '9', and Deposited has 2/],
    [lineOf(1, { metadata: [] }), /metadata/],
    [lineOf(1, { time: undefined }), /"time"/],
    [lineOf(1, { time: '03/04/2020' }), /not a time/],
    [lineOf(1, { time: '2999-01-01' }), /future/],
    [Buffer.from(lineOf(1).replace('ann', 'é'), 'latin1'), /UTF-8/],
  ] as const) {
    const text = Buffer.concat([Buffer.from(`${lineOf(1)}\n\n`), Buffer.from(line)])
    await t.rejects(store.importText(text), { code: 'STORE_IMPORT_INVALID', details: { line: 3 }, message })
  }
  t.equal(store.offset, 0)
})

t.test('CRLF, a byte order mark and blank lines are accepted, and are the same import', async (t) => {
  await using store = await open(t)
  t.same(await store.importText(`\uFEFF${lineOf(1)}\r\n \r\n${lineOf(2)}`), { imported: 2, skipped: 0 })
  t.same(await store.importText(`${lineOf(1)}\n${lineOf(2)}\n`), { imported: 0, skipped: 2 })
})

t.test('the usual spellings of a time are accepted, and ambiguous ones are not', async (t) => {
  const timeMs = Date.UTC(2021, 2, 4, 10, 0, 5)
  for (const time of [
    '2021-03-04T10:00:05Z',
    '2021-03-04t10:00:05.000999z',
    '2021-03-04 11:00:05+01',
    '2021-03-04 15:30:05.0 +0530',
    '2021-03-04T05:00:05,000-05:00',
    '2021-03-04 10:00:05',
    '2021-03-04 10:00:05 UTC',
    'Thu, 04 Mar 2021 10:00:05 GMT',
    'Thu Mar 04 2021 11:00:05 GMT+0100 (Central European Standard Time)',
    timeMs / 1_000,
    timeMs,
    `${timeMs}`,
    timeMs * 1_000,
    BigInt(timeMs) * 1_000_000n,
  ])
    t.equal(parseTime(time), timeMs, String(time))
  t.same([parseTime('2021-03-04'), parseTime(timeMs / 1_000 + 0.25)], [Date.UTC(2021, 2, 4), timeMs + 250])
  for (const time of [
    '2021-02-30',
    'Tue, 30 Feb 2021 10:00:05 GMT',
    '2021-03-04T25:00',
    '04.03.2021',
    20_210_304,
    20_210_304_100_005,
    '',
    null,
    true,
  ])
    t.throws(() => parseTime(time), /not a time/, String(time))
  t.same(fromJson({ $date: '2021-03-04T10:00:05' }, undefined), new Date(timeMs))
  t.throws(() => fromJson({ $date: '2021-02-30' }, undefined), /not a time/)
})

t.test('an export fails rather than leave out the fields of a newer version', async (t) => {
  const path = t.testdir()
  const Newer = event(4, { by: z.string().optional() })
  {
    const audit = command({ Newer }, {}, (tx) => tx.Newer({ by: 'ann' }))
    await using store = await openStore({ Newer, audit }, { path: `${path}/store`, ...permanent })
    await store.execute.audit()
  }
  await using store = await openStore(ledger, { path: `${path}/store`, ...permanent })
  await t.rejects(exportEvents(store, `${path}/events`), { code: 'STORE_EVENT_UNREADABLE' })
  t.throws(() => readFileSync(`${path}/events`), { code: 'ENOENT' })
})
