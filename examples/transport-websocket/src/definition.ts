import { command, table } from '@quorate/store'
import { z } from 'zod'

const greetings = table(1, { name: z.string(), text: z.string() }, { key: 'name' })
const greet = command({ greetings }, greetings.fields, (tx, greeting) => tx.greetings.set(greeting))

/** The store's definition, shared by the nodes and the page. */
export const definition = { greetings, greet }
