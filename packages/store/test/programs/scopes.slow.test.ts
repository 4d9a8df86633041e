// Virtual time.
import { z } from 'zod'
import { command, Refusal, refuse, scope, table } from '../../src/index.ts'
import { everywhere } from './everywhere.ts'

// Two packages that know nothing of each other, and share no record ids with anybody.
const held = table(1, { name: z.string(), owner: z.string() }, { key: 'name' })
const acquire = command({ held }, held.fields, (tx, { name, owner }) => {
  const holder = tx.held.get(name)?.owner ?? owner
  if (holder !== owner) return refuse('held', { by: holder })
  return tx.held.set({ name, owner })
})
const release = command({ held }, { name: z.string() }, (tx, { name }) => tx.held.delete(name))
const locking = { held, acquire, release }

const flags = table(1, { name: z.string(), on: z.boolean() }, { key: 'name' })
const turn = command({ flags }, flags.fields, (tx, flag) => tx.flags.set(flag))

const locks = scope(10, locking)
const doors = scope(11, locking)
const features = scope(12, { flags, turn })
const turnLocked = command(
  { locks, features },
  { name: z.string(), on: z.boolean(), by: z.string() },
  (tx, { name, on, by }) => {
    const taken = acquire(tx.locks, { name, owner: by })
    if (taken instanceof Refusal) return taken
    turn(tx.features, { name, on })
    return release(tx.locks, { name })
  },
)

everywhere(
  'definitions are put together, one of them twice, and share a transaction',
  { locks, doors, features, turnLocked },
  async (t, [one, two, three]) => {
    await one.execute.doors.acquire({ name: 'dark', owner: 'bob' })
    await two.execute.turnLocked({ name: 'dark', on: true, by: 'ann' })
    t.same(two.image.features.flags.get('dark'), { name: 'dark', on: true })
    t.equal(two.image.locks.held.size, 0, 'a door of that name is another thing')

    await three.execute.locks.acquire({ name: 'dark', owner: 'bob' })
    await t.rejects(one.execute.turnLocked({ name: 'dark', on: false, by: 'ann' }), {
      code: 'held',
      details: { by: 'bob' },
    })
    await one.barrier()
    t.equal(one.image.features.flags.get('dark')?.on, true)
  },
)
