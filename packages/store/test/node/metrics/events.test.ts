// Virtual time.
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { openMemoryLog, openMemorySnapshots } from '@quorate/log/memory'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, openStore, table } from '../../../src/index.ts'
import { localOrdering } from '../../../src/backends/local/local-ordering.ts'
import { publish, storeEvents } from '../../../src/node/metrics/events.ts'

const notes = table(1, { id: z.int() }, { key: 'id' })
const note = command({ notes }, notes.fields, (tx, row) => tx.notes.set(row))
const definition = { notes, note }

interface Seen {
  readonly name: string
  readonly event: Record<string, unknown>
}

/** Hears every event until the test ends. */
function listen(t: Test, onEvent: (seen: Seen) => void = () => undefined): Seen[] {
  const seen: Seen[] = []
  const hear = (event: unknown, name: string | symbol): void => {
    const one = { name: String(name).replace('quorate:store:', ''), event: event as Seen['event'] }
    seen.push(one)
    onEvent(one)
  }
  for (const { name } of storeEvents) {
    subscribe(name, hear)
    t.teardown(() => unsubscribe(name, hear))
  }
  return seen
}

t.test('the life cycle of a store is published, with the fields in the reference', async (t) => {
  const seen = listen(t)
  const path = t.testdir()
  const store = await openStore(definition, { path })
  await store.execute.note({ id: 1 })
  await store.snapshot()
  await store.close()
  t.same(
    seen.map(({ name }) => name),
    ['leadership-began', 'snapshot-made', 'leadership-ended'],
  )
  seen.length = 0
  const again = await openStore(definition, { path })
  await again.close()
  t.same(
    seen.map(({ name }) => name),
    ['snapshot-loaded', 'leadership-began', 'leadership-ended'],
  )
  for (const { name, event } of seen) {
    const { tells = [] } = storeEvents.find((each) => each.name === `quorate:store:${name}`) ?? {}
    t.same(Object.keys(event), ['store', 'nodeId', ...tells])
    t.equal(event['store'], again)
    t.equal(event['nodeId'], 1)
  }
  t.equal(seen[0]?.event['offset'], 1)
})

t.test('a store that fails publishes the cause once', async (t) => {
  const seen = listen(t)
  const log = await openMemoryLog()
  const store = await openStore(definition, { log: localOrdering({ log }) })
  await log.close()
  await t.rejects(store.execute.note({ id: 1 }), { code: 'STORE_OUTCOME_UNKNOWN' })
  const error = await store.failed
  await until(() => seen.length === 3)
  t.same(
    seen.map(({ name }) => name),
    ['leadership-began', 'leadership-ended', 'stopped'],
  )
  t.equal(seen[2]?.event['error'], error)
})

t.test('a subscriber may close the store it hears of', async (t) => {
  let closing: Promise<void> | undefined
  listen(t, ({ event }) => {
    closing ??= (event['store'] as { close(): Promise<void> }).close()
  })
  const store = await openStore(definition, { log: localOrdering({ log: await openMemoryLog() }) })
  await until(() => closing !== undefined)
  await closing
  await t.rejects(store.execute.note({ id: 1 }), { code: 'STORE_CLOSED' })
})

t.test('a store that is closed while it loads a snapshot does not begin to lead', async (t) => {
  const [log, snapshots] = [await openMemoryLog(), await openMemorySnapshots()]
  const store = await openStore(definition, { log: localOrdering({ log, snapshots }) })
  await store.execute.note({ id: 1 })
  await store.snapshot()
  await store.close()
  const seen = listen(t, ({ event }) => {
    void (event['store'] as { close(): Promise<void> }).close()
  })
  const again = await openStore(definition, { log: localOrdering({ log, snapshots }) })
  await t.rejects(again.execute.note({ id: 2 }), { code: 'STORE_CLOSED' })
  t.same(
    seen.map(({ name }) => name),
    ['snapshot-loaded'],
  )
})

t.test('no event is built without a subscriber', async () => {
  publish('quorate:store:stopped', () => {
    throw new Error('nobody listens')
  })
})
