import { randomUUID } from 'node:crypto'
import t from 'tap'
import { z } from 'zod'
import { command, event, migration, type Migration, outline, table } from '../../src/index.ts'
import { ByteWriter } from '../../src/schema/bytes/byte-writer.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { PeerSchema } from '../../src/schema/evolution/peer-schema.ts'
import { migrateCommand, migrateInput } from '../../src/state-machine/migrations/migrations.ts'
import { Leader, reloaded } from '../support/leader.ts'

const before = { id: z.int(), age: z.string() }
const after = { id: z.int(), age: z.int(), note: z.string().optional() }
const up = ({ id, age }: Any) => ({ id, age: Number(age) })
const down = ({ id, age }: Any) => ({ id, age: `${age}` })

function definitionOf(fields: Any, migrations: readonly Migration[] = []): Any {
  const users: Any = table(1, fields, { key: 'id', migrations, unique: migrations.length > 0 ? ['age'] : [] })
  const Left = event(2, { id: z.int() }).changes({ users }, (tx: Any, { id }) => tx.users.delete(id))
  const run = command({ users, Left }, {}, (tx): Any => body(tx))
  return { users, Left, run }
}
let body: (tx: Any) => unknown

function run(leader: Leader<Any>, next: typeof body): unknown {
  body = next
  return leader.run('run')
}

/** A leader with the new definition, on `count` rows that the old one wrote. */
function upgraded(count: number, migrations: readonly Migration[], fields: Any = after): Leader<Any> {
  const old = new Leader<Any>(definitionOf(before))
  run(old, (tx) => {
    for (let id = 0; id < count; id++) tx.users.set({ id, age: `${id}` })
  })
  const definition = definitionOf(fields, migrations)
  const leader = new Leader<Any>(definition, old.replay(definition))
  leader.batches.push(...old.batches)
  return leader
}

/** Runs steps of the migration until one writes. */
function step(leader: Leader<Any>, isOnline = true): Uint8Array {
  const out = new ByteWriter()
  const request = { command: migrateCommand, input: migrateInput(isOnline) }
  while (out.length === 0)
    leader.state = leader.engine.decide(leader.state, request, { ...leader.leading, others: [] }, out).state
  leader.batches.push({ now: 0, records: out.written() })
  return out.written()
}

const rowsOf = (leader: Leader<Any>, state = leader.state): unknown[] => [
  ...(leader.engine.imageOf(state) as Any).users,
]
const pending = { code: 'STORE_UPGRADE_PENDING' }

t.test(
  'commands write while the rows are rewritten, before and after the position of the rewrite',
  async (t) => {
    const migrations = [migration(before, up)]
    const leader = upgraded(2500, migrations)
    t.throws(() => run(leader, (tx) => tx.users.delete(1)), pending, 'without `down`, not before it begins')
    t.equal(
      Buffer.from(step(leader).subarray(-5)).toString('hex'),
      '9401020101',
      'the marker keeps its bytes',
    )
    run(leader, (tx) => {
      for (const id of [1, 2001]) tx.users.patch(id, { note: 'patched' })
      for (const id of [2, 2002]) tx.users.delete(id)
      tx.users.set({ id: -1, age: -1 })
    })
    for (const age of [3, 2003])
      t.throws(() => run(leader, (tx) => tx.users.set({ id: -2, age })), { code: 'STORE_UNIQUE_VIOLATION' })
    t.equal(
      run(leader, (tx) => tx.users.size),
      2499,
    )

    leader.state = reloaded(leader.engine, leader.state)
    run(leader, (tx) => [4, 2004].forEach((id) => tx.Left({ id })))
    const expected = rowsOf(leader)
    while (leader.engine.migrations.arePending(leader.state)) step(leader)
    t.equal(expected.length, 2497)
    t.match(expected.slice(0, 4), [{ id: -1 }, { id: 0 }, { id: 1, note: 'patched' }, { id: 3 }])
    t.strictSame(rowsOf(leader), expected)
    const follower = new Leader<Any>(
      definitionOf(after, migrations),
      leader.replay(definitionOf(after, migrations)),
    )
    t.strictSame([rowsOf(follower), follower.state.hash], [expected, leader.state.hash])
  },
)

t.test('the table stays closed during a rewrite that has begun offline', async (t) => {
  const leader = upgraded(2500, [migration(before, up, down)])
  t.notMatch(Buffer.from(step(leader, false)).toString('hex'), /9401020101$/)
  t.throws(() => run(leader, (tx) => tx.users.delete(1)), pending)
  t.throws(() => run(leader, (tx) => tx.Left({ id: 1 })), pending)
})

t.test('with `down`, an upgraded leader writes rows that the previous definition reads', async (t) => {
  const leader = upgraded(3, [migration(before, up, down)])
  const previous = definitionOf(before)
  leader.leading = { ...leader.leading, others: [new PeerSchema(outline(previous))] }
  run(leader, (tx) => {
    tx.users.edit(0).age += 10
    tx.users.delete(1)
    tx.Left({ id: 2 })
    tx.users.set({ id: 3, age: 3 })
  })
  t.throws(() => run(leader, (tx) => tx.users.set({ id: 4, age: 10 })), { code: 'STORE_UNIQUE_VIOLATION' })
  t.throws(() => run(leader, (tx) => tx.users.patch(3, { note: 'new' })), {
    ...pending,
    message: /would change its note/,
  })
  t.strictSame(rowsOf(leader), [
    { id: 0, age: 10 },
    { id: 3, age: 3 },
  ])
  t.strictSame(rowsOf(new Leader<Any>(previous, leader.replay(previous))), [
    { id: 0, age: '10' },
    { id: 3, age: '3' },
  ])
})

t.test('a random backfill does not stop writes through `down`, unless a command sets it', async (t) => {
  const backfill = migration(before, (row) => ({ ...up(row), token: randomUUID() }), down)
  const leader = upgraded(1, [backfill], { id: z.int(), age: z.int(), token: z.string() })
  run(leader, (tx) => tx.users.patch(0, { age: 7 }))
  t.match(rowsOf(leader), [{ age: 7 }])
  t.throws(() => run(leader, (tx) => tx.users.patch(0, { token: 'mine' })), pending)
})

t.test('commands can repair the rows that a migration fails on', async (t) => {
  const strict = (row: Any) => (row.age === '1' || row.age === '2' ? { id: row.id, age: NaN } : up(row))
  for (const inverse of [undefined, down]) {
    const leader = upgraded(4, [migration(before, strict, inverse)])
    t.throws(() => step(leader), { code: 'STORE_MIGRATION_FAILED', details: { key: 1, rows: 2 } })
    run(leader, (tx) => tx.users.delete(1))
    const repair = (): unknown => run(leader, (tx) => tx.users.set({ id: 2, age: 20 }))
    if (inverse === undefined) {
      t.throws(repair, { code: 'STORE_MIGRATION_FAILED' })
      run(leader, (tx) => tx.users.delete(2))
    } else repair()
    step(leader)
    t.equal(rowsOf(leader).length, inverse === undefined ? 2 : 3)
  }
})
