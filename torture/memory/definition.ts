import { command, table } from '@quorate/store'
import { z } from 'zod'

const users = table(
  1,
  {
    id: z.int(),
    email: z.string(),
    name: z.string(),
    team: z.string(),
    score: z.number(),
    createdAt: z.date(),
    tags: z.array(z.string()),
  },
  { key: 'id', unique: ['email'], index: ['team', 'createdAt'] },
)
const range = { from: z.int(), to: z.int() }

/** Rows of seven fields with three indexes. */
export const definition = {
  users,
  add: command({ users }, range, (tx, { from, to }, at) => {
    for (let id = from; id < to; id++) {
      const [email, name, team] = [`user-${id}@example.com`, `User Number ${id}`, `team-${id % 500}`]
      tx.users.set({
        id,
        email,
        name,
        team,
        score: at.random(),
        createdAt: new Date(at.now),
        tags: ['new', `tag-${id}`],
      })
    }
  }),
  remove: command({ users }, range, (tx, { from, to }) => {
    for (let id = from; id < to; id++) tx.users.delete(id)
  }),
  count: command({ users }, {}, (tx) => tx.users.size),
}
