import { command, migration, table } from '@quorate/store'
import { z } from 'zod'

const range = { from: z.int(), to: z.int() }
/** Sets the age of a row, or deletes the row. Repeating it changes nothing. */
const change = { id: z.int(), age: z.int().nullable() }

const first = { id: z.int(), name: z.string(), age: z.string() }
const before = table(1, first, { key: 'id' })

/** The release that fills the table. */
export const previous = {
  users: before,
  add: command({ users: before }, range, (tx, { from, to }) => {
    for (let id = from; id < to; id++) tx.users.set({ id, name: `user ${id}`, age: `${id % 100}` })
  }),
  write: command({ users: before }, change, (tx, { id, age }) =>
    age === null ? tx.users.delete(id) : tx.users.set({ id, name: `user ${id}`, age: `${age}` }),
  ),
}

const users = table(
  1,
  { id: z.int(), age: z.int().min(0), fullName: z.string() },
  {
    key: 'id',
    migrations: [
      migration(
        first,
        ({ id, name, age }) => ({ id, age: Number(age), fullName: name }),
        ({ id, age, fullName }) => ({ id, name: fullName, age: `${age}` }),
      ),
    ],
  },
)

/** The release that renames, retypes and reorders its fields. */
export const next = {
  users,
  write: command({ users }, change, (tx, { id, age }) => {
    if (age === null) tx.users.delete(id)
    else if (tx.users.get(id) === undefined) tx.users.set({ id, age, fullName: `user ${id}` })
    else tx.users.patch(id, { age })
  }),
}
