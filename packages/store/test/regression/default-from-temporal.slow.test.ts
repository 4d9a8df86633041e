// Virtual time.
import { silentLogger } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { command, event, migration, openStore, outline, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'

const now = z.date().default(() => new Date(Temporal.Now.instant().epochMilliseconds))
const today = z.string().default(() => Temporal.Now.plainDateISO('UTC').toString())

/** Opens the store, writes a row and perhaps an event, and returns the values of all rows and then of all events. */
async function deploy(path: string, at: z.ZodType, given?: unknown, options: object = {}, hasEvent = true) {
  const notes = table(1, { id: z.int(), at }, { key: 'id', ...options })
  const Noted = event(2, hasEvent ? { at } : {})
  const put = command({ notes, Noted }, {}, (tx: Any) => {
    tx.notes.set({ id: tx.notes.size, at: given })
    if (hasEvent) tx.Noted({ at: given })
  })
  await using store: Any = await openStore(
    { notes, Noted, put },
    { path, history: 'permanent', logger: silentLogger },
  )
  await store.execute.put({})
  const events = await Array.fromAsync(store.events(), ({ data }: Any) => data)
  return [...store.image.notes, ...events].map((each) => each.at)
}

t.test('a default that reads Temporal.Now is computed, and the store opens again', async (t) => {
  const path = t.testdir()
  const { Now } = Temporal
  const instant = t.capture(Now, 'instant', () => Temporal.Instant.fromEpochMilliseconds(1))
  await deploy(path, now)
  instant.restore()
  const [first, second] = await deploy(path, now)
  t.ok(first.getTime() === 1 && second.getTime() > 1)
  t.equal(Temporal.Now, Now)
  const shapeOf = (at: z.ZodType) => (outline({ Noted: event(1, { at }) }) as Any)[1].fields[0][1]
  t.equal(shapeOf(today), 'string')
  t.match(
    shapeOf(z.string().default(() => Temporal.Now.timeZoneId())),
    { of: 'string' },
    'a zone is no clock',
  )
})

// Release 0.13 wrote these bytes for the defaults above: it took the value at its start for a constant.
t.test('a store that has recorded such a default as a constant opens', async (t) => {
  const path = t.testdir()
  await deploy(path, z.date().default(new Date(1)), new Date(2))
  for (const count of [4, 6]) {
    const values = await deploy(path, now)
    t.same([values.length, values[0], values[count / 2]], [count, new Date(2), new Date(2)])
  }
})

t.test('rows that omit the recorded constant need the migration that the error names', async (t) => {
  const path = t.testdir()
  const recorded = z.string().default('2026-01-01')
  await deploy(path, recorded, undefined, {}, false)
  const message = /had the default "2026-01-01".*append migration/
  await t.rejects(deploy(path, today, undefined, {}, false), { code: 'STORE_DEFINITION_CHANGED', message })
  const migrations = [migration({ id: z.int(), at: recorded }, (row) => row)]
  t.same(await deploy(path, today, 'later', { migrations }, false), ['2026-01-01', 'later'])
})
