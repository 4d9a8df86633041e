import { z } from 'zod'
import { command, event, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'

const notes = table(1, { id: z.int(), text: z.string() }, { key: 'id' })
const Said = event(2, { id: z.int(), text: z.string() })

const text = (bytes: number): string => 'x'.repeat(bytes)
const sized = { from: z.int().default(0), count: z.int().default(1), bytes: z.int() }

/** A definition whose inputs, rows, events and results have any size. */
export const sizable = {
  notes,
  Said,
  put: command({ notes }, { id: z.int(), text: z.string() }, (tx, note) => tx.notes.set(note)),
  generate: command(
    { notes },
    { ...sized, result: z.int().default(0) },
    (tx, { from, count, bytes, result }) => {
      for (let id = from; id < from + count; id++) tx.notes.set({ id, text: text(bytes) })
      return text(result)
    },
  ),
  say: command({ Said }, sized, (tx, { from, count, bytes }) => {
    for (let id = from; id < from + count; id++) tx.Said({ id, text: text(bytes) })
  }),
  echo: command({}, { bytes: z.int() }, (_, { bytes }) => text(bytes)),
}

export const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index)

/** The ids of the events, up to `count`. */
export async function idsOf(events: AsyncIterable<Any>, count: number = Infinity): Promise<number[]> {
  const ids: number[] = []
  for await (const { data } of events) if (ids.push(data.id) === count) break
  return ids
}
