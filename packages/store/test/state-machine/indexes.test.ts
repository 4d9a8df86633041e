import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { command, event, outline, table } from '../../src/index.ts'
import { Leader } from '../support/leader.ts'

const day = (n: number): Date => new Date(n * 86_400_000)
const ids = (rows: Iterable<{ readonly id: number }>): number[] => [...rows].map(({ id }) => id)

const fields = {
  id: z.int(),
  at: z.date(),
  done: z.boolean(),
  owner: z.string().optional(),
  size: z.bigint().nullable(),
}
const jobs = table(1, fields, { key: 'id', index: ['at', 'owner', 'size', ['done', 'at']] })
const put = command({ jobs }, fields, (tx, job) => tx.jobs.set(job))
const remove = command({ jobs }, { id: z.int() }, (tx, { id }) => tx.jobs.delete(id))

t.test('indexes on dates, booleans, bigints and optional fields agree with a scan', async (t) => {
  const random = seededRandom(9)
  const leader = new Leader({ jobs, put, remove })
  for (let i = 0; i < 2000; i++) {
    const id = random.upTo(200)
    const [owner, size] = [
      random.pick([undefined, '', 'ann']),
      random.pick([null, -1n, 2n ** 70n, 2n ** 70n + 1n]),
    ]
    if (random.chance(0.3)) leader.run('remove', { id })
    else leader.run('put', { id, at: day(random.upTo(5) - 2), done: random.chance(0.5), owner, size })
  }
  const table = leader.image.jobs
  const all = [...table]
  const byDate = all.toSorted((a, b) => a.at.getTime() - b.at.getTime())
  t.same(ids(table.by('at')), ids(byDate))
  t.same(
    ids(table.by('at').range({ from: day(0), to: day(2) })),
    ids(byDate.filter(({ at }) => at >= day(0) && at < day(2))),
  )
  t.same(ids(table.by(['done', 'at']).prefix([true])), ids(byDate.filter(({ done }) => done)))
  t.same(
    ids(table.where({ done: false, at: day(1) })),
    ids(all.filter(({ done, at }) => !done && +at === +day(1))),
  )
  const unowned = ids(all.filter(({ owner }) => owner === undefined))
  t.same(ids(table.where({ owner: undefined })), unowned)
  t.same(ids(table.by('owner').prefix([null])), unowned)
  t.same(ids(table.by('owner')).slice(0, unowned.length), unowned, 'absent values sort first')
  t.same(
    ids(table.by('size').range({ from: 2n ** 70n + 1n })),
    ids(all.filter(({ size }) => size === 2n ** 70n + 1n)),
  )
  for (const { id } of all) leader.run('remove', { id })
  t.same([...leader.image.jobs.by('at')], [])
})

t.test('a unique index rejects a second row with the same values', async (t) => {
  const user = {
    id: z.int(),
    email: z.string().toLowerCase().optional(),
    team: z.int().default(0),
    seat: z.int().optional(),
  }
  const users = table(1, user, { key: 'id', unique: ['email', ['team', 'seat']] })
  const Added = event(2, user).changes({ users }, (tx, row) => tx.users.set(row))
  const definition = {
    users,
    Added,
    put: command({ users }, user, (tx, row) => tx.users.set(row)),
    add: command({ Added }, user, (tx, row) => tx.Added(row)),
    putOrBlank: command({ users }, user, (tx, row) => {
      try {
        tx.users.set(row)
      } catch {
        tx.users.set({ id: row.id })
      }
    }),
  }
  const leader = new Leader(definition)
  leader.run('put', { id: 1, email: 'a@example.com', seat: 1 })
  leader.run('put', { id: 1, email: 'a@example.com', seat: 2 })
  const message = "users: email 'a@example.com' must be unique, and row 1 already has it"
  for (const name of ['put', 'add'])
    t.throws(() => leader.run(name, { id: 2, email: 'A@example.com' }), {
      code: 'STORE_UNIQUE_VIOLATION',
      message,
    })
  t.throws(() => leader.run('put', { id: 2, seat: 2 }), {
    code: 'STORE_UNIQUE_VIOLATION',
    details: { fields: ['team', 'seat'], key: 1 },
  })
  leader.run('put', { id: 2, email: 'a@example.com.au', seat: 1 })
  leader.run('put', { id: 3 })
  leader.run('putOrBlank', { id: 4, email: 'a@example.com' })
  t.same(ids(leader.image.users.by('email')), [3, 4, 1, 2])
  t.equal(leader.replay(definition).hash, leader.state.hash)
})

t.test('an unknown or misplaced table option is refused, so that no rule is dropped', async (t) => {
  for (const [options, message] of [
    [{ uniqe: ['id'] }, /^r: a table has no option 'uniqe'/],
    [{ rows: 'disk' }, /write `storage: 'disk'`/],
  ] as const)
    t.throws(() => outline({ r: table(1, { id: z.int() }, { key: 'id', ...(options as object) }) }), {
      code: 'STORE_DEFINITION_INVALID',
      message,
    })
})

t.test('a key or a unique index without an order is rejected', async (t) => {
  const r = { id: z.int(), at: z.date(), tags: z.array(z.string()) }
  t.throws(() => outline({ r: table(1, r, { key: 'at' as 'id' }) }), {
    message: /^r\.at: a key field must be/,
  })
  t.throws(() => outline({ r: table(1, r, { key: 'id', unique: ['tags' as 'id'] }) }), {
    message: /^r\.tags: only/,
  })
})
