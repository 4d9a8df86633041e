// Virtual time.
import t, { type Test } from 'tap'
import { type Any, fail, failure, hang, record, reject } from '../../../base/test/support/recorder.ts'
import { command, entity, projection, table } from '../../src/index.ts'
import { ann, bob, byUser, open, paying, payment, permanent } from './opening.ts'

const definition = paying()
const rows = table(1, payment, { key: 'user' })
const dataOf = ([event]: Any[]) => event.data

/** A store with one payment of ann and one of bob. */
async function paid(t: Test, more: object = {}): Promise<Any> {
  const store = await open(t, { ...definition, ...more }, permanent)
  await store.execute.pay(ann)
  await store.execute.pay(bob)
  return store
}

async function withEntity(t: Test, tags: Any, Paid: Any) {
  const sum = entity({ Paid: definition.Paid }, { tags, initial: 0, evolve: { Paid } })
  const store = await paid(t, { sum: command({ sum }, { user: payment.user }, (tx: Any) => tx.sum.get()) })
  return { load: () => store.load(sum, { user: 'ann' }), execute: () => store.execute.sum({ user: 'ann' }) }
}

t.test("an entity's tags get the key, and evolve the state, the event and the key", async (t) => {
  for (const read of ['load', 'execute'] as const) {
    const tags = record(byUser.tags)
    const evolve = record((sum, { data }, { user }) => sum + data.cents + user.length)
    await (await withEntity(t, tags, evolve))[read]()
    t.strictSame([tags.arities, evolve.arities], [[1], [3]])
    t.equal(tags.calls[0]![0].user, 'ann')
    const [state, event, key] = evolve.calls[0]!
    t.strictSame([state, event.type, event.data, key.user], [0, 'Paid', ann, 'ann'])
  }
})

t.test("an exception or a promise from an entity's functions fails the load and the command", async (t) => {
  for (const [tags, evolve, ofLoad, ofCommand] of [
    [fail, () => 0, failure, { code: 'STORE_COMMAND_FAILED' }],
    [hang, () => 0, { code: 'STORE_QUERY_INVALID' }, { code: 'STORE_QUERY_INVALID' }],
    [byUser.tags, fail, failure, { code: 'STORE_COMMAND_FAILED' }],
    [byUser.tags, hang, { code: 'STORE_COMMAND_ASYNC' }, { code: 'STORE_COMMAND_ASYNC' }],
  ] as const) {
    const { load, execute } = await withEntity(t, tags, evolve)
    await t.rejects(load(), ofLoad)
    await t.rejects(execute(), ofCommand)
  }
})

t.test("a projection's handlers get their tx and each event or notice once, in order", async (t) => {
  const Paid = record((tx, { data }) => void tx.rows.set(data))
  const erased = record((tx) => void tx.rows.delete('ann'))
  const store = await paid(t)
  const running = await store.project(
    projection('rows', definition, { rows }, { Paid, '.erased': erased } as Any),
  )
  await running.reached(store.offset)
  await store.execute.touch({}, { erase: { tags: ['user:ann'] } })
  await running.reached(store.offset)
  t.strictSame([Paid.arities, erased.arities], [[2], [2]])
  t.strictSame(
    Paid.calls.map(([, { data }]) => data),
    [ann, bob],
  )
  t.strictSame(
    erased.calls.map(([, { data }]) => data),
    [{ removed: [Paid.calls[0]![1].offset], masked: [] }],
  )
})

t.test("an exception or a promise from a projection's handler stops only the projection", async (t) => {
  const store = await paid(t)
  for (const broken of [fail, hang]) {
    const Paid = record(broken)
    const running = await store.project(projection(broken.name, definition, { rows }, { Paid } as Any))
    t.match(await running.failed, { code: 'STORE_PROJECTION_FAILED' })
    t.strictSame(
      Paid.calls.filter(([, { data }]) => data.user === 'bob'),
      [],
    )
  }
  await store.execute.pay(ann)
})

t.test("a consumer's handler gets each event once, in order, and is awaited", async (t) => {
  const store = await paid(t)
  const handler = record(() => store.barrier())
  await store.consume('one', {}, handler)
  await store.consumers.reached('one', store.offset)
  t.strictSame([handler.arities, handler.mostAtOnce], [[2], 1])
  t.strictSame(handler.calls.map(dataOf), [ann, bob])
  const { execute, attempt, signal } = handler.calls[0]![1]
  t.match([execute.pay, attempt.pay, signal], [Function, Function, AbortSignal])
})

t.test('with batch, the handler gets a list of events', async (t) => {
  const store = await paid(t)
  const handler = record(() => store.barrier())
  await store.consume('batch', {}, handler, { batch: 10 })
  await store.consumers.reached('batch', store.offset)
  t.strictSame([handler.arities, handler.mostAtOnce], [[2], 1])
  t.strictSame(
    handler.calls.flatMap(([events]) => events.map(({ data }: Any) => data)),
    [ann, bob],
  )
})

t.test(
  "an exception or a rejection from a consumer's handler is retried, and then onFailure applies",
  async (t) => {
    const store = await paid(t)
    for (const broken of [fail, reject]) {
      const handler = record(broken)
      const consumer = await store.consume(broken.name, {}, handler, { retries: 2, backoffMs: 1 })
      t.match(await consumer.failed, { code: 'STORE_CONSUMER_FAILED', cause: failure })
      t.strictSame(handler.calls.map(dataOf), [ann, ann, ann])
    }
  },
)

t.test('key gets the event, and calls of the handler overlap only for different keys', async (t) => {
  const store = await paid(t)
  await store.execute.pay({ ...ann, cents: 3 })
  const key = record(({ data }) => data.user)
  const handler = record(() => handler.called(2))
  await store.consume('keyed', {}, handler, { key })
  await store.consumers.reached('keyed', store.offset)
  t.strictSame([key.arities, dataOf(key.calls[0]!)], [[1], ann])
  t.strictSame([handler.arities, handler.mostAtOnce], [[2], 2])
  t.strictSame(handler.calls.map((call) => dataOf(call).cents).slice(2), [3])
})

t.test('dueAt gets the event before the handler does', async (t) => {
  const store = await paid(t)
  const dueAt = record(({ timeMs }) => timeMs)
  const wasAsked: boolean[] = []
  const handler = record(({ offset }) =>
    wasAsked.push(dueAt.calls.some(([event]) => event.offset === offset)),
  )
  await store.consume('due', {}, handler, { dueAt })
  await handler.called(2)
  t.strictSame([dueAt.arities, handler.arities, wasAsked], [[1], [2], [true, true]])
})

t.test('an exception or a promise from key or dueAt counts as a failure of that event', async (t) => {
  const store = await paid(t)
  const handler = record()
  for (const option of ['key', 'dueAt']) {
    for (const broken of [fail, hang]) {
      const consumer = await store.consume(`${option} ${broken.name}`, {}, handler, {
        [option]: broken,
        retries: 0,
      })
      t.match(await consumer.failed, { code: 'STORE_CONSUMER_FAILED' })
    }
  }
  t.strictSame(handler.calls, [])
})

t.test('a reader of follow gets a change and a signal, and what it missed as one change', async (t) => {
  const store = await paid(t)
  const released = Promise.withResolvers<void>()
  const read = record(() => released.promise)
  const second = record()
  const following = store.follow([
    { name: 'first', read },
    { name: 'second', read: second },
  ])
  await read.called()
  const { offset } = store
  await store.execute.pay(ann)
  await store.execute.pay(bob)
  t.strictSame(second.calls, [], 'the next reader waits')
  released.resolve()
  await following.reached(store.offset)
  t.strictSame([read.arities, read.mostAtOnce], [[2], 1])
  t.strictSame(
    read.calls.map(([change]) => change.offset),
    [offset, store.offset],
  )
  t.type(read.calls[0]![1].signal, AbortSignal)
})

t.test('a reader of follow that throws or rejects gets the change again', async (t) => {
  const store = await paid(t)
  const readers = [fail, reject].map((broken) => {
    const read = record(() => (read.calls.length === 1 ? broken() : undefined))
    return { name: broken.name, read }
  })
  await store.follow(readers).reached(store.offset)
  for (const { read } of readers)
    t.strictSame(
      read.calls.map(([{ offset }]) => offset),
      [store.offset, store.offset],
    )
})

t.test(
  'onCaughtUp is called once, without arguments, after the stored events, and is not awaited',
  async (t) => {
    const store = await paid(t)
    const onCaughtUp = record(hang)
    const events = store.subscribe({ onCaughtUp })[Symbol.asyncIterator]()
    await events.next()
    await events.next()
    t.strictSame(onCaughtUp.calls, [])
    for (const data of [ann, bob]) {
      const next = events.next()
      await onCaughtUp.called()
      await store.execute.pay(data)
      await next
    }
    t.strictSame(onCaughtUp.calls, [[]])
    await events.return()
  },
)

t.test('an exception from onCaughtUp ends the subscription', async (t) => {
  const store = await paid(t)
  await t.rejects(Array.fromAsync(store.subscribe({ onCaughtUp: fail })), failure)
})
