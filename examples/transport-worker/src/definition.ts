import { command, table } from '@quorate/store'
import { z } from 'zod'

const greetings = table(1, { name: z.string(), text: z.string() }, { key: 'name' })
const greet = command({ greetings }, greetings.fields, (tx, greeting) => {
  tx.greetings.set(greeting)
  return greeting.text
})

/** The store's definition, shared by all threads. */
export const definition = { greetings, greet }

/** Where the nodes listen. */
export const peers = { 1: 'node 1', 2: 'node 2', 3: 'node 3' }
