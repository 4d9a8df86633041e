import { addUnit, fleet, placeEvenly } from '@quorate/coordination'
import { command, entity, event, table } from '@quorate/store'
import { z } from 'zod'

export type Storage = 'memory' | 'disk'

const span = { from: z.int(), count: z.int(), step: z.int().default(1) }
const ofBlob = { id: z.string(), bytes: z.int() }
const blobs = table(2, { id: z.string(), text: z.string() }, { key: 'id' })
const Noted = event(3, { stream: z.string(), text: z.string() }, { tags: ({ stream }) => [stream] })
const workers = fleet(4, {}, { sessionTimeoutMs: 30_000 })

const noteCount = entity(
  { Noted },
  { tags: ({ stream }: { stream: string }) => [stream], initial: 0, evolve: { Noted: (count) => count + 1 } },
)

export const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index)

/** Small rows with two indexes, large rows, events and a fleet. */
export function definitionOn(storage: Storage) {
  const fields = { id: z.int(), owner: z.string(), version: z.int() }
  const items = table(1, fields, { key: 'id', index: ['owner', 'version'], storage })
  return {
    items,
    blobs,
    Noted,
    workers,
    setItems: command({ items }, { ...span, version: z.int() }, (tx, { from, count, step, version }) => {
      for (const index of upTo(count))
        tx.items.set({ id: from + index * step, owner: `owner-${index}`, version })
    }),
    remove: command({ items }, span, (tx, { from, count }) => {
      for (const index of upTo(count)) tx.items.delete(from + index)
    }),
    put: command({ blobs }, ofBlob, (tx, { id, bytes }) => tx.blobs.set({ id, text: 'x'.repeat(bytes) })),
    get: command({ blobs }, { id: z.string() }, (tx, { id }) => tx.blobs.get(id)?.text),
    touch: command({ blobs }, { id: z.string() }, (tx, { id }, at) => {
      tx.blobs.set({ id: 'touched', text: String(at.offset) })
      return tx.blobs.get(id)?.text
    }),
    note: command({ Noted }, { ...ofBlob, count: z.int() }, (tx, { id, bytes, count }) => {
      for (const _ of upTo(count)) tx.Noted({ stream: id, text: 'x'.repeat(bytes) })
    }),
    countNotes: command({ noteCount }, { stream: z.string() }, (tx) => tx.noteCount.get()),
    addUnits: command({ workers }, span, (tx, { from, count }) => {
      for (const index of upTo(count)) addUnit(tx.workers, `unit-${from + index}`)
    }),
    place: workers.onChange({ workers }, (tx) => placeEvenly(tx.workers)),
  }
}
