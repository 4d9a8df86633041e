import { command, refuse, table } from '@quorate/store'
import { z } from 'zod'

/** Counters by name. An absent one is 0. */
export const counters = table(6, { name: z.string(), value: z.int() }, { key: 'name' })

/** Adds to a counter, which starts at 0, and returns the new value. */
export const add = command({ counters }, { name: z.string(), by: z.int() }, (tx, { name, by }) => {
  const value = (tx.counters.get(name)?.value ?? 0) + by
  if (!Number.isSafeInteger(value)) return refuse('overflow')
  tx.counters.set({ name, value })
  return value
})
