import { again, command, refuse, table } from '@quorate/store'
import { z } from 'zod'

/** The mark that every command leaves: how often it was executed, and where. */
const marks = table(1, { id: z.string(), times: z.int(), offset: z.int() }, { key: 'id' })
/** `revision` is the offset of the record that wrote the row. */
const registers = table(2, { key: z.string(), value: z.string(), revision: z.int() }, { key: 'key' })
const counters = table(3, { name: z.string(), count: z.int() }, { key: 'name' })
const slices = table(4, { id: z.string(), count: z.int() }, { key: 'id' })

const id = z.string()
const key = z.string()

/** Records that command `id` was executed, with the offset of its first record. */
const mark = command({ marks }, { id, offset: z.int() }, (tx, { id, offset }) => {
  tx.marks.set({ id, times: (tx.marks.get(id)?.times ?? 0) + 1, offset })
  return offset
})

const read = command({ registers }, { id, key }, (tx, { key }) => tx.registers.get(key) ?? null)

const write = command({ registers, marks }, { id, key, value: z.string() }, (tx, { id, key, value }, at) => {
  const revision = at.offset
  tx.registers.set({ key, value, revision })
  return mark(tx, { id, offset: revision })
})

const remove = command({ registers, marks }, { id, key }, (tx, { id, key }, at) => {
  const revision = at.offset
  tx.registers.delete(key)
  return mark(tx, { id, offset: revision })
})

/** Compare-and-set. It writes before it looks, so that its refusal has something to take back. */
const swap = command(
  { registers, marks },
  { id, key, value: z.string(), expected: z.int().nullable() },
  (tx, { id, key, value, expected }, at) => {
    const revision = at.offset
    const found = tx.registers.get(key)
    tx.registers.set({ key, value, revision })
    mark(tx, { id, offset: revision })
    if ((found?.revision ?? null) !== expected)
      return refuse('conflict', { revision: found?.revision ?? null })
    return revision
  },
)

/** Answers with the new count: no two calls may get the same. */
const add = command({ counters, marks }, { id, name: z.string() }, (tx, { id, name }, at) => {
  mark(tx, { id, offset: at.offset })
  const count = (tx.counters.get(name)?.count ?? 0) + 1
  tx.counters.set({ name, count })
  return count
})

/** Counts to `to`, one slice each. */
const spread = command({ slices, marks }, { id, to: z.int() }, (tx, { id, to }, at) => {
  const count = tx.slices.get(id)?.count ?? 0
  if (count < to) {
    tx.slices.set({ id, count: count + 1 })
    return again
  }
  mark(tx, { id, offset: at.offset })
  return count
})

/** The store that is broken. */
export const definition = {
  marks,
  registers,
  counters,
  slices,
  mark,
  read,
  write,
  remove,
  swap,
  add,
  spread,
}
