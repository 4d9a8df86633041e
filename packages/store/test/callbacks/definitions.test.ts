// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { type Any, fail, hang, record, recordPort } from '../../../base/test/support/recorder.ts'
import { again, command, event, fold, given, memory, migration, table, upcast } from '../../src/index.ts'
import { differences, orderedMap } from '../../src/rows.ts'
import { ann, bob, byUser, memoryDisk, open, paying, payment, permanent } from './opening.ts'

const commandFailed = { code: 'STORE_COMMAND_FAILED' }
const isAsync = { code: 'STORE_COMMAND_ASYNC' }
const rows = table(2, payment, { key: 'user' })

t.test('a command runs once for a call, with its tx, its input and its context', async (t) => {
  const run = record((tx, input) => void tx.rows.set(input))
  const reopen = await memoryDisk(t)
  const definition = { rows, put: command({ rows }, payment, run) }
  const store = await reopen(definition)
  await Promise.all([store.execute.put(ann), store.execute.put(bob)])
  t.match(run.calls[0]![2], { offset: Number, now: Number, up: Number, callId: String, random: Function })
  await reopen(definition)
  t.strictSame([run.arities, run.mostAtOnce], [[3], 1])
  t.strictSame(
    run.calls.map(([, input]) => input),
    [ann, bob],
    'and not in a replay',
  )
})

t.test(
  'a command gets the same three arguments after `again`, from another command, and when it is periodic',
  async (t) => {
    const stepwise = record(() => (stepwise.calls.length < 3 ? again : 'done'))
    const inner = record()
    const periodic = record()
    const called = command({}, payment, inner)
    const store = await open(t, {
      steps: command({}, payment, stepwise),
      outer: command({}, {}, (tx) => void called(tx, bob)),
      tick: command({}, {}, periodic, { every: 10 }),
    })
    t.equal(await store.execute.steps(ann), 'done')
    await store.execute.outer({})
    await periodic.called(2)
    t.strictSame(
      stepwise.calls.map(([, input]) => input),
      [ann, ann, ann],
    )
    t.strictSame(
      inner.calls.map(([, input]) => input),
      [bob],
    )
    t.strictSame(periodic.calls[0]![1], {})
    t.strictSame([stepwise.arities, inner.arities, periodic.arities], [[3], [3], [3]])
  },
)

t.test('an exception or a promise from a command fails the call, and nothing is written', async (t) => {
  for (const [end, error] of [
    [fail, commandFailed],
    [hang, isAsync],
  ] as const) {
    const run = record((tx, input) => {
      tx.rows.set(input)
      return end()
    })
    const store = await open(t, { rows, put: command({ rows }, payment, run) })
    await t.rejects(store.execute.put(ann), error)
    t.strictSame([store.image.rows.size, run.calls.length], [0, 1])
  }
})

t.test('memory is made once, by the first command that uses it, and again after an exception', async (t) => {
  const make = record((image) => (make.calls.length === 1 ? fail() : { size: image.rows.size }))
  const cache = memory({ rows }, make)
  const store = await open(t, { rows, cache, size: command({ cache }, {}, (tx: Any) => tx.cache.size) })
  t.strictSame(make.calls, [])
  await t.rejects(store.execute.size({}), commandFailed)
  t.strictSame([await store.execute.size({}), await store.execute.size({})], [0, 0])
  t.strictSame([make.calls.length, make.arities], [2, [2]])
  t.match(make.calls[1]![1], { offset: Number, now: Number, random: Function })
})

t.test("an event's changes run once for a write, and once in a replay", async (t) => {
  const changes = record((tx, data) => void tx.rows.set(data))
  const definition = { ...paying(event(1, payment).changes({ rows }, changes)), rows }
  const reopen = await memoryDisk(t)
  await (await reopen(definition)).execute.pay(ann)
  t.equal(changes.calls.length, 1)
  await reopen(definition)
  const at = { offset: 0, now: changes.calls[0]![2].now }
  t.strictSame(
    changes.calls.map(([, ...rest]) => rest),
    [
      [ann, at],
      [ann, at],
    ],
  )
})

t.test("an exception or a promise from an event's changes fails the command", async (t) => {
  for (const [changes, error] of [
    [fail, commandFailed],
    [hang, isAsync],
  ] as const) {
    const store = await open(t, { ...paying(event(1, payment).changes({ rows }, changes as Any)), rows })
    await t.rejects(store.execute.pay(ann), error)
    t.equal(store.offset, 0)
  }
})

t.test('a fold steps once for each record, and over the records of each snapshot', async (t) => {
  const empty = record(() => 0)
  const step = record((sum, { cents }) => (cents < 0 ? fail() : sum + cents))
  const snapshot = record((cents) => [{ cents }])
  const sum = fold(1, { cents: z.int() }, { empty, step, snapshot })
  const add = command({ sum }, { cents: z.int() }, (tx: Any, input) => void tx.sum.record(input))
  const store = await open(t, { sum, add })
  t.strictSame(empty.arities, [0])
  await store.execute.add({ cents: 5 })
  await store.snapshot()
  t.strictSame(snapshot.calls, [[5]])
  t.strictSame(step.calls, [
    [0, { cents: 5 }, { offset: 0, now: step.calls[0]![2].now }],
    [0, { cents: 5 }, { offset: 0, now: 0 }],
  ])
  await t.rejects(store.execute.add({ cents: -1 }), commandFailed)
})

t.test(
  "an exception from a fold's empty fails the opening, and one from its snapshot only that snapshot",
  async (t) => {
    const steps = { empty: () => 0, step: () => 1, snapshot: fail }
    await t.rejects(open(t, { sum: fold(1, {}, { ...steps, empty: fail }) }))
    const store = await open(t, { ...paying(), sum: fold(2, {}, steps) })
    await store.execute.pay(ann)
    await t.rejects(store.snapshot())
    await store.execute.pay(bob)
    t.equal(store.offset, 2)
  },
)

t.test("an event's tags get its data once for a write, and once for each read", async (t) => {
  const tags = record(byUser.tags)
  const store = await open(t, paying(event(1, payment, { tags, tagsVersion: 1 })), permanent)
  await store.execute.pay(bob)
  const read = (user: string) => Array.fromAsync(store.events({ tags: [`user:${user}`] }))
  const ofAnn = () => tags.calls.filter(([{ user }]) => user === 'ann')
  // The first read by tag also compares the stored tags with the function's.
  await read('bob')
  await store.execute.pay(ann)
  await read('bob')
  t.strictSame(ofAnn(), [[ann]])
  await read('ann')
  t.strictSame(ofAnn(), [[ann], [ann]])
  t.strictSame(tags.arities, [1])
})

t.test("an exception or a promise from an event's tags fails the command", async (t) => {
  for (const broken of [fail, hang]) {
    const tags = (data: Any): Any => (data.user === 'ann' ? broken() : [])
    const store = await open(t, paying(event(1, payment, { tags, tagsVersion: 1 })), permanent)
    await t.rejects(store.execute.pay(ann), { code: 'STORE_TAGS_INVALID' })
  }
})

t.test('erased gets the data and the matched tags, once for each erased event', async (t) => {
  const erased = record((data) => ({ ...data, user: 'nobody' }))
  const store = await open(t, paying(event(1, payment, { ...byUser, erased })), permanent)
  await store.execute.pay(ann)
  await store.execute.pay(bob)
  await store.execute.touch({}, { erase: { tags: ['user:ann'] } })
  await Array.fromAsync(store.events())
  t.strictSame(erased.calls, [[ann, { tags: ['user:ann'] }]])
})

t.test('an exception or a promise from erased fails the erasure', async (t) => {
  for (const erased of [fail, hang] as Any[]) {
    const store = await open(t, paying(event(1, payment, { ...byUser, erased })), permanent)
    await store.execute.pay(ann)
    await t.rejects(store.execute.touch({}, { erase: { tags: ['user:ann'] } }), {
      code: 'STORE_ERASURE_FAILED',
    })
  }
})

t.test('an upcast gets the stored data for each read, which its exception or promise fails', async (t) => {
  let convert = (data: Any): Any => ({ ...data, cents: data.cents * 100 })
  const up = record((data) => convert(data))
  const reopen = await memoryDisk(t)
  await (await reopen(paying(), permanent)).execute.pay(ann)
  const store = await reopen(
    paying(event(3, payment, { ...byUser, upcasts: [upcast(1, payment, up)] })),
    permanent,
  )
  const read = () => Array.fromAsync<Any>(store.events())
  await read()
  const before = up.calls.length
  t.equal((await read())[0].data.cents, 100)
  t.strictSame(up.calls.slice(before), [[ann]])
  t.strictSame(up.arities, [1])
  for (convert of [fail, hang]) await t.rejects(read(), { code: 'STORE_EVENT_UNREADABLE' })
})

t.test('a migration gets each row, and its exception or promise fails it before any write', async (t) => {
  const reopen = await memoryDisk(t)
  const put = command({ rows }, payment, (tx, row) => tx.rows.set(row))
  const first = await reopen({ rows, put })
  await first.execute.put(ann)
  await first.execute.put(bob)
  const next = (up: Any) => ({
    rows: table(2, { ...payment, cents: z.string() }, { key: 'user', migrations: [migration(payment, up)] }),
  })
  for (const broken of [fail, hang]) await t.rejects(reopen(next(broken)), { code: 'STORE_MIGRATION_FAILED' })
  const up = record((row) => ({ ...row, cents: `${row.cents}` }))
  const store = await reopen(next(up))
  t.equal(store.image.rows.get('bob').cents, '2')
  t.strictSame(up.calls, [[ann], [bob]])
})

t.test('custom rows get the arguments that their interface declares', async (t) => {
  const stored = new Map<string, object>()
  const own = recordPort({
    get size() {
      return stored.size
    },
    [Symbol.iterator]: () => stored.values(),
    get: (key: string) => stored.get(key),
    set: (key: string, row: object): Any => stored.set(key, { ...row }) && own.port,
    delete: (key: string): Any => stored.delete(key) && own.port,
    where: () => [],
    since: () => [],
  })
  const custom: Any = table(1, payment, { key: 'user', rows: own.port as Any })
  const touch = command({ custom }, {}, (tx: Any) => {
    tx.custom.set(ann)
    tx.custom.get('ann')
    Array.from(tx.custom.where({ cents: 1 }))
    tx.custom.delete('ann')
  })
  await (await open(t, { custom, touch })).execute.touch({})
  t.has(own.most, { get: 1, set: 3, delete: 2, where: 1 })
})

t.test("given calls its world's random when a command does", async (t) => {
  const random = record(() => 0.25)
  const roll = command({}, {}, (_tx, _input, at) => at.random())
  given({ roll }, [], { random }).when.roll({})
  t.strictSame(random.calls, [[]])
})

t.test('differences calls same for each key whose values are not identical', async (t) => {
  const older = orderedMap<number>().set('a', 1, {}).set('b', 2, {})
  const newer = older.set('b', 3, {}).set('c', 4, {})
  const same = record(() => true)
  t.equal([...differences(older, newer, same)].length, 1)
  t.strictSame(same.calls, [[2, 3]])
  t.throws(() => [...differences(older, newer, fail)])
})
