import { silentLogger } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { Leader } from '../support/leader.ts'

const invalidDate = new Date(Temporal.Now.zonedDateTimeISO('UTC').toString())
const instant = Temporal.Instant.fromEpochMilliseconds(2)
const day = Temporal.PlainDate.from('2026-01-01')
const idsOf = (rows: Iterable<Any>) => Array.from(rows, ({ id }) => id)

const queries: readonly (readonly [field: string, (jobs: Any) => unknown])[] = [
  ['dueAt', (jobs) => jobs.by('dueAt').range({ to: invalidDate })],
  ['dueAt', (jobs) => jobs.by('dueAt').range({ to: instant })],
  ['dueAt', (jobs) => jobs.by('dueAt').range({ to: invalidDate.getTime() })],
  ['dueAt', (jobs) => jobs.by('dueAt').range({ from: { epochMilliseconds: 2 } })],
  ['dueAt', (jobs) => jobs.by('dueAt').range({ after: [invalidDate, 1], reverse: true })],
  ['id', (jobs) => jobs.by('dueAt').range({ from: [new Date(1), day] })],
  ['dueAt', (jobs) => jobs.by('dueAt').prefix([day])],
  ['id', (jobs) => jobs.by('dueAt').prefix([new Date(1)], day)],
  ['id', (jobs) => jobs.range({ to: instant })],
  ['id', (jobs) => jobs.range({ to: new Date(2) })],
  ['id', (jobs) => jobs.prefix(day)],
  ['id', (jobs) => jobs.get(day)],
  ['dueAt', (jobs) => jobs.where({ dueAt: day })],
  ['extra.at', (jobs) => jobs.where({ extra: { at: [invalidDate] } })],
  ['where', (jobs) => jobs.where(day)],
]
const writes: readonly ((jobs: Any) => unknown)[] = [
  (jobs) => jobs.has(day),
  (jobs) => jobs.delete(day),
  (jobs) => jobs.patch(day, {}),
  (jobs) => jobs.edit(day).dueAt,
]

for (const storage of ['memory', 'disk'] as const)
  t.test(`a table in ${storage} refuses a query by a value that no row can have`, async (t) => {
    const fields = { id: z.int(), dueAt: z.date(), extra: z.unknown() }
    const jobs = table(1, fields, { key: 'id', index: ['dueAt', 'extra' as 'dueAt'], storage })
    let run: (jobs: Any) => unknown
    const definition = { jobs, run: command({ jobs }, {}, (tx) => void run(tx.jobs)) }
    await using store = await openStore(definition, { path: t.testdir(), logger: silentLogger })
    const execute = (given: typeof run) => ((run = given), store.execute.run({}))
    const extras = [NaN, { a: new Date(1) }, Uint8Array.of(1)]
    await execute((rows) =>
      extras.forEach((extra, i) => rows.set({ id: i + 1, dueAt: new Date(i + 1), extra })),
    )

    for (const [field, query] of queries) {
      const message = new RegExp(`invalid query by ${field}: `)
      t.throws(() => query(store.image.jobs), { name: 'TypeError', message })
      await t.rejects(execute(query), { code: 'STORE_COMMAND_FAILED', message })
    }
    for (const write of writes) await t.rejects(execute(write), /invalid query by id: PlainDate/)
    await t.rejects(
      execute((rows) => rows.set({ id: day, dueAt: new Date(1) })),
      { code: 'STORE_RECORD_INVALID' },
    )

    const image: Any = store.image.jobs
    t.same(idsOf(image.by('dueAt').range({ to: new Date(instant.epochMilliseconds) })), [1])
    t.same(idsOf(image.by('dueAt').range({ from: null, to: Infinity })), [1, 2, 3])
    t.same(idsOf(image.range({ from: undefined, to: Infinity })), [1, 2, 3])
    for (const { id, extra } of image) {
      t.same(idsOf(image.where({ extra })), [id])
      t.same(idsOf(image.by('extra').range({ after: [extra, id] })), [1, 2, 3].slice(id))
    }
  })

t.test("the leader refuses such a query in an event's changes, and a replay does not", async (t) => {
  const jobs = table(1, { id: z.int(), dueAt: z.date() }, { key: 'id', index: ['dueAt'] })
  const definitionWith = (to: Date | undefined) => {
    const Swept = event(2, {}).changes({ jobs }, (tx) => {
      try {
        for (const { id } of tx.jobs.by('dueAt').range({ to })) tx.jobs.delete(id)
      } catch {
        tx.jobs.set({ id: 2, dueAt: new Date(0) })
      }
    })
    const put = command({ jobs }, {}, (tx) => tx.jobs.set({ id: 1, dueAt: new Date(1) }))
    return { jobs, Swept, put, sweep: command({ Swept }, {}, (tx) => tx.Swept({})) }
  }
  const refusing = new Leader(definitionWith(invalidDate))
  refusing.run('put')
  t.throws(() => refusing.run('sweep'), /invalid query by dueAt: an invalid date/)
  t.same(idsOf(refusing.image.jobs), [1])
  // Without a bound, it writes what release 0.13 wrote with the invalid date.
  const earlier = new Leader(definitionWith(undefined))
  for (const name of ['put', 'sweep']) earlier.run(name)
  t.equal(earlier.replay(definitionWith(invalidDate)).hash, earlier.state.hash)
  t.throws(() => refusing.image.jobs.get(day as Any), TypeError, 'later queries are checked again')
})
