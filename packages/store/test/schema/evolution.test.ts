import t from 'tap'
import { z } from 'zod'
import {
  command,
  event,
  fold,
  incompatibilities,
  outline,
  renamedFrom,
  table,
  value,
} from '../../src/index.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import { ByteWriter } from '../../src/schema/bytes/byte-writer.ts'
import { PeerSchema } from '../../src/schema/evolution/peer-schema.ts'
import { Leader, reloaded } from '../support/leader.ts'

// The same store, as the last release has it and as the next one does.
function older() {
  const place = z.object({ city: z.string() })
  const flags = table(1, { name: z.string(), on: z.boolean(), place: place.optional() }, { key: 'name' })
  const Toggled = event(2, { name: z.string() }).changes({ flags }, (tx, { name }) => {
    tx.flags.edit(name).on = !tx.flags.get(name)?.on
  })
  const set = command({ flags }, flags.fields, (tx, flag) => tx.flags.set(flag))
  const toggle = command({ Toggled }, { name: z.string() }, (tx, { name }) => tx.Toggled({ name }))
  return { flags, Toggled, set, toggle }
}

function newer() {
  const place = z.object({ city: z.string(), street: z.string().optional() })
  const flags = table(
    1,
    { name: z.string(), on: z.boolean(), place: place.optional(), owner: z.string().default('nobody') },
    { key: 'name' },
  )
  const Toggled = event(2, { name: z.string() }).changes({ flags }, (tx, { name }) => {
    tx.flags.edit(name).on = !tx.flags.get(name)?.on
  })
  const groups = table(
    3,
    { group: z.string(), n: z.int(), names: z.array(z.string()) },
    { key: ['group', 'n'] },
  )
  const limit = value(4, z.int(), 10)
  const Seen = event(5, { name: z.string() })
  const Emptied = event(6, { group: z.string() }).changes({ groups }, (tx, { group }) => {
    for (const { n } of tx.groups.prefix([group])) tx.groups.delete([group, n])
  })
  const set = command({ flags }, flags.fields, (tx, flag) => tx.flags.set(flag))
  const toggle = command({ Toggled }, { name: z.string() }, (tx, { name }) => tx.Toggled({ name }))
  const group = command({ groups }, groups.fields, (tx, row) => tx.groups.set(row))
  const ungroup = command({ groups }, { group: z.string(), n: z.int() }, (tx, row) =>
    tx.groups.delete([row.group, row.n]),
  )
  const bound = command({ limit, Seen }, {}, (tx) => {
    tx.limit.set(5)
    tx.Seen({ name: 'x' })
  })
  const empty = command({ Emptied }, { group: z.string() }, (tx, row) => tx.Emptied(row))
  return { flags, Toggled, groups, limit, Seen, Emptied, set, toggle, group, ungroup, bound, empty }
}

t.test('an old row gets the defaults of new fields, and costs no byte more', async (t) => {
  const leader = new Leader(older())
  leader.run('set', { name: 'dark', on: false })
  const state = leader.replay(newer())
  t.strictSame(engineOf(newer()).imageOf(state).flags.get('dark'), {
    name: 'dark',
    on: false,
    owner: 'nobody',
  })

  const next = new Leader(newer())
  next.run('set', { name: 'dark', on: false, owner: 'nobody' })
  t.same(next.batches[0]?.records, leader.batches[0]?.records)
})

t.test('an older definition preserves unknown data through image, rewrite and snapshot', async (t) => {
  const leader = new Leader(newer())
  leader.run('set', { name: 'dark', on: false, owner: 'ann', place: { city: 'Ulm', street: 'Lange' } })
  leader.run('group', { group: 'a', n: 1, names: ['dark'] })
  leader.run('group', { group: 'a', n: 2, names: [] })
  leader.run('ungroup', { group: 'a', n: 1 })
  leader.run('bound')
  t.equal(leader.state.offset, 6)

  const old = new Leader(older(), leader.replay(older()))
  t.equal(old.state.hash, leader.state.hash, 'what it cannot see does not set it apart')
  const { name, on } = old.image.flags.get('dark') ?? {}
  t.strictSame({ name, on }, { name: 'dark', on: false })
  old.run('toggle', { name: 'dark' })
  old.run('set', { name: 'dark', on: true, place: old.image.flags.get('dark')?.place })

  const bytes = Buffer.concat([...old.engine.snapshot(reloaded(old.engine, old.state))])
  const loader = leader.engine.loader()
  loader.add(bytes)
  const upgraded = leader.engine.imageOf(loader.finish())
  const flag = { name: 'dark', on: true, owner: 'ann', place: { city: 'Ulm', street: 'Lange' } }
  t.strictSame(upgraded.flags.get('dark'), flag)
  t.strictSame([...upgraded.groups], [{ group: 'a', n: 2, names: [] }])
  t.equal(upgraded.limit, 5)
})

t.test('old and new definitions that fold the same log have the same hash', async (t) => {
  const leader = new Leader(newer())
  leader.run('set', { name: 'dark', on: false })
  leader.run('toggle', { name: 'dark' })
  t.equal(leader.replay(older()).hash, leader.state.hash)
})

t.test('an older definition stops at an event with unknown effects', async (t) => {
  const leader = new Leader(newer())
  leader.run('group', { group: 'a', n: 1, names: [] })
  leader.run('empty', { group: 'a' })
  t.equal(leader.image.groups.size, 0)
  t.throws(() => leader.replay(older()), { code: 'STORE_RECORD_UNREADABLE', details: { offset: 1 } })
})

t.test('an event gets `changes`: what was written before changes nothing still', async (t) => {
  const count = value(2, z.int(), 0)
  const Plain = event(1, {})
  const Counted = Plain.changes({ count }, (tx) => tx.count.set(tx.count.get() + 1))
  const tell = command({ Plain }, {}, (tx) => tx.Plain({}))
  const leader = new Leader({ Plain, count, tell })
  leader.run('tell')
  const state = leader.replay({ Counted, count })
  t.equal(engineOf({ Counted, count }).imageOf(state).count, 0)
})

t.test('a command that the leader does not understand waits for its upgrade', async (t) => {
  const [old, next] = [new Leader(older()), engineOf(newer())]
  const decide = (command: string, input: unknown): unknown => {
    const request = { command, input: next.encodeInput(command, input) }
    return old.engine.decide(old.state, request, old.leading, new ByteWriter())
  }
  t.throws(() => decide('set', { name: 'a', on: true, owner: 'ann' }), { code: 'STORE_UPGRADE_PENDING' })
  t.throws(() => decide('group', { group: 'a', n: 1, names: [] }), { code: 'STORE_UPGRADE_PENDING' })
})

t.test('a row with fields of a newer definition is not a valid input, even in a packed value', async (t) => {
  const next = new Leader(newer())
  next.run('set', { name: 'a', on: true, owner: 'ann' })
  const program = older()
  const row = engineOf(program).imageOf(next.replay(program)).flags.get('a')
  t.throws(() => new Leader(program).run('set', row), { code: 'STORE_UPGRADE_PENDING' })
})

t.test('nothing is written that an older member could not fold', async (t) => {
  const leader = new Leader(newer())
  leader.leading = { ...leader.leading, others: [new PeerSchema(outline(older()))] }
  leader.run('set', { name: 'dark', on: false, owner: 'ann' })
  leader.run('group', { group: 'a', n: 1, names: [] })
  leader.run('bound')
  const before = leader.state
  t.throws(() => leader.run('empty', { group: 'a' }), { code: 'STORE_UPGRADE_PENDING' })
  t.equal(leader.state, before)
  t.equal(leader.replay(older()).hash, leader.state.hash)
})

t.test('a value is written when all members know it', async (t) => {
  const orders = (...status: [string, ...string[]]) => {
    const all = table(1, { id: z.int(), status: z.enum(status), size: z.literal([1n, 2n]) }, { key: 'id' })
    return { orders: all, set: command({ all }, all.fields, (tx, row) => tx.all.set(row)) }
  }
  const leader = new Leader(orders('placed', 'shipped', 'returned'))
  leader.leading = { ...leader.leading, others: [new PeerSchema(outline(orders('placed', 'shipped')))] }
  leader.run('set', { id: 1, status: 'shipped', size: 2n })
  t.throws(() => leader.run('set', { id: 1, status: 'returned', size: 2n }), {
    code: 'STORE_UPGRADE_PENDING',
  })
})

t.test('outlines report the changes that would make old logs unreadable', async (t) => {
  t.same(incompatibilities(JSON.parse(JSON.stringify(outline(older()))), newer()), [])

  const fields = { name: z.string(), on: z.boolean(), level: z.int().default(1), kind: z.enum(['a', 'b']) }
  const before = outline({ flags: table(1, fields, { key: 'name' }) })
  const problems = (changed: Record<string, z.ZodType>, key = 'name'): string[] =>
    incompatibilities(before, { flags: table(1, changed, { key: key as never }) })

  const advice =
    'append migration({ name, on, level, kind }, (row) => newRow) to the migrations of flags, with the previous schemas of these fields'
  const { on, level, kind, name } = fields
  const cases: readonly (readonly [Record<string, z.ZodType>, ...string[]])[] = [
    [{ ...fields, on: z.string() }, 'on changed from boolean to string'],
    [{ ...fields, owner: z.string() }, 'owner is new and required, without a constant default'],
    [
      { ...fields, at: z.date().default(() => new Date()) },
      'at is new and required, without a constant default',
    ],
    [{ ...fields, level: z.int().default(2) }, 'level had the default 1, which changed to 2'],
    [{ ...fields, level: z.int().default(1).optional() }, 'level had the default 1, which was removed'],
    [{ ...fields, kind: z.enum(['a']) }, 'kind changed from "a" | "b" to "a"'],
    [{ name, level, on, kind }, 'on moved to another position', 'level moved to another position'],
    [{ name, on, level }, 'kind was removed'],
    [
      { name, enabled: on, level, kind },
      "on was replaced by enabled (for a rename, declare renamedFrom('on', schema))",
    ],
  ]
  for (const [changed, ...expected] of cases)
    t.same(
      problems(changed),
      expected.map((problem) => `flags.${problem}; ${advice}`),
    )
  t.match(problems(fields, 'kind'), [/^flags had the key name and now has kind/])

  t.same(problems({ ...fields, name: z.string().min(2) }), [], 'refinements are not in the log')
  t.same(problems({ ...fields, on: z.boolean().optional() }), [])
  t.same(problems({ ...fields, kind: z.enum(['c', 'b', 'a']) }), [])
  t.same(problems({ name, enabled: renamedFrom('on', on), level, kind }), [])
  t.same(problems({ ...fields, on: z.union([z.string(), z.boolean()]) }), [])

  t.same(incompatibilities(before, {}), [
    'flags: record id 1 was removed, but the log may still have its records',
  ])
  t.same(incompatibilities(before, { flags: value(1, z.int(), 0) }), [
    `flags was of the kind 'table' and is now a value; use a new record id`,
  ])
  const Emptied = event(1, {}).changes({}, () => {})
  t.same(incompatibilities(outline({ Emptied }), { Emptied: event(1, {}) }), [
    'Emptied no longer has `changes`; old records still need them',
  ])
})

t.test('a fold whose snapshot makes another image is found when it is made', async (t) => {
  const list = fold(
    1,
    { item: z.string() },
    {
      empty: (): readonly string[] => [],
      step: (items, { item }) => [...items, item],
      *snapshot(items) {
        for (const item of items.toReversed()) yield { item }
      },
    },
  )
  const add = command({ list }, { item: z.string() }, (tx, row) => tx.list.record(row))
  const leader = new Leader({ list, add })
  leader.run('add', { item: 'a' })
  reloaded(leader.engine, leader.state)
  leader.run('add', { item: 'b' })
  t.throws(() => reloaded(leader.engine, leader.state), { code: 'STORE_SNAPSHOT_INVALID', message: /list/ })
})

t.test('a snapshot that is damaged, cut or of another format is refused', async (t) => {
  const leader = new Leader(older())
  for (let i = 0; i < 100; i++) leader.run('set', { name: `flag ${i}`, on: true })
  const whole = Buffer.concat([...leader.engine.snapshot(leader.state)])
  const load = (bytes: Uint8Array): unknown => {
    const loader = leader.engine.loader()
    loader.add(bytes)
    return loader.finish()
  }
  t.match(load(whole), { offset: 100 })
  for (const end of [0, 3, 20, whole.length - 1]) {
    t.throws(() => load(whole.subarray(0, end)), { code: 'STORE_SNAPSHOT_INVALID' }, `cut at ${end}`)
  }
  t.throws(() => load(Buffer.concat([whole, whole])), { code: 'STORE_SNAPSHOT_INVALID' })
  t.throws(() => load(Buffer.from(whole).fill(0x2a, 5, 6)), { message: /version 42/ })
  t.throws(() => load(Buffer.from(whole).fill(0xc1, 60, 80)), { code: 'STORE_SNAPSHOT_INVALID' })
})
