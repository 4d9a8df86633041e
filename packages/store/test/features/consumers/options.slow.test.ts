// Virtual time.
import { setTimeout as delay } from 'node:timers/promises'
import { systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import t from 'tap'
import { ConsumerTerm } from '../../../src/features/consumers/client/consumer-term.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { deposits, openConsuming, relay, steady } from '../../support/consuming.ts'
import { range } from '../../support/ledger.ts'
import { inside } from '../../support/inside.ts'

const parking = { ...steady, retries: 0, onFailure: 'park' }
const key = ({ data }: Any) => data.account
const debts = { types: ['Deposited', 'Owed'] }

for (const options of [{}, { dueAt: () => 0 }])
  t.test(
    `a failing batch is split until its bad event is parked, with options [${Object.keys(options).join()}]`,
    async (t) => {
      const { client, withdrawn, caughtUp, info } = await openConsuming(t, 250)
      const sizes: number[] = []
      const handler = (events: Any[], { execute }: Any) => {
        if (events.some(({ offset }) => offset === 130)) throw new Error('no')
        sizes.push(events.length)
        return execute.withdraw({
          account: 'sum',
          cents: events.reduce((sum, { data }) => sum + data.cents, 0),
        })
      }
      await client.consume('sum', deposits, handler, { ...parking, batch: 100, ...options })
      await caughtUp('sum')
      t.same([sizes[0], (await info()).parked], [100, [130]])
      t.equal(
        (await withdrawn()).reduce((sum: number, cents: Any) => sum + cents, 0),
        (250 * 251) / 2 - 130,
      )
    },
  )

t.test('keys are handled side by side up to the concurrency, and each in order', async (t) => {
  const { client, withdrawn, caughtUp } = await openConsuming(t, 120)
  const [running, full] = [new Set<number>(), Promise.withResolvers<void>()]
  let most = 0
  const handler = async (event: Any, delivery: Any) => {
    if ((most = Math.max(most, running.add(event.offset).size)) === 4) full.resolve()
    await full.promise.then(() => delay(event.offset % 3))
    await relay(event, delivery)
    running.delete(event.offset)
  }
  await client.consume('mail', deposits, handler, { key: ({ offset }: Any) => offset % 6, concurrency: 4 })
  await caughtUp('mail')
  const byKey = (a: Any, b: Any) => (a % 6) - (b % 6)
  t.same([most, (await withdrawn()).toSorted(byKey)], [4, range(1, 121).toSorted(byKey)])
})

for (const release of ['replay', 'discard', 'erase'])
  t.test(
    `the events of a key wait behind its parked one, also for the next holder, until its ${release}`,
    async (t) => {
      const { node, client, deposit, erase, withdrawn, caughtUp, info } = await openConsuming(t, 0)
      let isBroken = true
      const handler = (event: Any, delivery: Any) =>
        isBroken && event.data.cents === 1 ? Promise.reject(new Error('no')) : relay(event, delivery)
      const start = (store: Any) =>
        store.consume('mail', deposits, handler, { ...parking, key: ({ data }: Any) => data.cents % 2 })
      const [parked, waiting] = [await deposit('ann', 1), await deposit('bob', 3)]
      const first = await start(node)
      await until(async () => (await info()).parked.length === 1)
      await first.close()
      await start(client)
      await deposit('bob', 2)
      await until(async () => (await withdrawn()).length > 0)
      t.match(
        [await withdrawn(), await info()],
        [[2], { position: waiting - 1, pending: 1, parked: [parked] }],
      )
      isBroken = false
      await (release === 'erase' ? erase('ann') : client.consumers[release]('mail'))
      await caughtUp('mail')
      t.same(await withdrawn(), release === 'replay' ? [2, 1, 3] : [2, 3])
    },
  )

t.test('a mask gives a waiting event its new key', async (t) => {
  const { node, deposit, erase, withdrawn, info } = await openConsuming(t, 0)
  await deposit('ann', 1).then(() => node.execute.owe({ account: 'ann', cents: 2 }))
  const handler = (event: Any, delivery: Any) =>
    event.offset === 1 ? Promise.reject(new Error('no')) : relay(event, delivery)
  await node.consume('mail', debts, handler, { ...parking, key })
  await until(async () => (await info()).parked.length === 1)
  await node.execute.audit({}, { erase: { types: ['Owed'] } })
  await until(async () => (await withdrawn()).length > 0)
  t.same(await withdrawn(), [0])
  await erase('ann')
})

t.test('each deadline comes at its own time, also after a takeover, and is no lag before', async (t) => {
  const { node, client, deposit, withdrawn, info } = await openConsuming(t, 0)
  const dueAt = ({ timeMs, data }: Any) => timeMs + data.cents
  const early: unknown[] = []
  const handler = (event: Any, delivery: Any) => (
    Date.now() < dueAt(event) && early.push(event),
    relay(event, delivery)
  )
  const first = await node.consume('expiry', deposits, handler, { dueAt })
  const [last] = await Promise.all([3_600_000, 600, 300].map((cents) => deposit('ann', cents)))
  await client.consumers.list()
  await until(async () => (await info()).pending > 0)
  await first.close()
  await client.consume('expiry', deposits, handler, { dueAt })
  await until(async () => (await withdrawn()).length === 2)
  t.same([await withdrawn(), early], [[300, 600], []])
  t.match(await info(), { position: last! - 1, pending: 1, lagMs: 0 })
})

for (const isHeld of [true, false])
  t.test(
    `an erasure cancels a deadline, and a mask recomputes it, ${isHeld ? 'with' : 'without'} a holder`,
    async (t) => {
      const { node, client, deposit, erase, withdrawn, caughtUp, info } = await openConsuming(t, 0)
      const start = () =>
        client.consume('expiry', debts, relay, { dueAt: ({ timeMs, data }: Any) => timeMs + data.cents })
      await deposit('ann', 3_600_000).then(() => node.execute.owe({ account: 'ann', cents: 3_600_000 }))
      const first = await start()
      await until(async () => (await info()).pending === 2)
      if (!isHeld) await first.close()
      await erase('ann')
      if (!isHeld) await start()
      await caughtUp('expiry')
      t.same([await withdrawn(), (await info()).pending], [[0], 0])
    },
  )

t.test(
  'at its limit a consumer stops reading and reports it, and a holder without the option drains it',
  async (t) => {
    const { node, withdrawn, caughtUp, info } = await openConsuming(t, 5)
    const full = await node.consume('expiry', deposits, relay, {
      dueAt: ({ timeMs, offset }: Any) => timeMs + (offset === 2 ? 0 : 3_600_000),
      maxPending: 3,
    })
    const problems = async () => (await node.status()).problems.map(({ code }: Any) => code)
    await until(async () => (await withdrawn()).length === 1 && (await info()).pending === 3)
    t.same([await problems(), (await info()).lagMs > 0], [['STORE_CONSUMER_FULL'], true])
    await full.close()
    await node.consume('expiry', deposits, relay)
    await caughtUp('expiry')
    t.same([await withdrawn(), await problems()], [[2, 1, 3, 4, 5], []])
  },
)

t.test('an event whose key or deadline is invalid fails without a call of the handler', async (t) => {
  const { node, caughtUp } = await openConsuming(t, 2)
  for (const option of ['key', 'dueAt']) {
    const seen: number[] = []
    await node.consume(option, deposits, ({ offset }: Any) => void seen.push(offset), {
      ...parking,
      [option]: ({ offset }: Any) => (offset === 1 ? undefined : 0),
    })
    await caughtUp(option)
    t.same(seen, [2])
  }
  t.match(await node.consumers.list(), [
    { parked: [1], failure: { message: /^dueAt must/ } },
    { parked: [1] },
  ])
})

t.test('unsupported combinations are refused', async (t) => {
  const { node } = await openConsuming(t, 0)
  const dueAt = () => 0
  for (const options of [
    { key, batch: 2 },
    { key, dueAt },
    { dueAt, erasures: true },
    { concurrency: 2 },
    { batch: 0 },
    { key: 'order' },
  ])
    await t.rejects(node.consume('a', deposits, relay, options), TypeError)
})

t.test('a replay keeps the deadline of its event', async (t) => {
  const { node, info, withdrawn } = await openConsuming(t, 2)
  let isFaulty = true
  const dueAt = ({ offset }: Any) => (isFaulty ? NaN : offset === 1 ? 4e12 : 0)
  await node.consume('expiry', deposits, relay, { dueAt, retries: 0, onFailure: 'park' })
  await until(async () => (await info()).parked.length === 2)
  isFaulty = false
  await node.consumers.replay('expiry')
  await until(async () => !(await info()).parked.includes(2))
  t.same([await withdrawn(), (await info()).parked], [[2], [1]])
})

for (const code of ['STORE_NO_LEADER', 'STORE_UPGRADE_PENDING'])
  t.test(
    `a consumer from now on misses nothing after its start, although its claims meet ${code}`,
    async (t) => {
      const { node, deposit, withdrawn } = await openConsuming(t, 1)
      const call = inside(node).commands.call.bind(inside(node).commands)
      let failures = 0
      inside(node).commands.call = (command: string, ...rest: unknown[]) =>
        command === '.consumers' && failures++ < 4
          ? Promise.reject(Object.assign(new Error(), { code }))
          : call(command, ...rest)
      await node.consume('mail', { ...deposits, after: 'now' }, relay, { key: () => 1 })
      await deposit('ann', 2)
      await until(async () => (await withdrawn()).length > 0)
      t.same(await withdrawn(), [2])
    },
  )

t.test('a lease that runs out while the pending events are loaded loses none of them', async (t) => {
  let skippedMs = 0
  const clock = { ...systemClock, now: () => systemClock.now() + skippedMs }
  const { node, info, withdrawn } = await openConsuming(t, 1, { clock })
  const options = { key: () => 'all', leaseMs: 400, retries: Infinity }
  const first = await node.consume('mail', deposits, () => Promise.reject(new Error()), options)
  await until(async () => (await info()).pending === 1)
  await first.close()
  const pending: Any = Reflect.get(ConsumerTerm.prototype, 'pending')
  t.teardown(() => void (ConsumerTerm.prototype.pending = pending))
  ConsumerTerm.prototype.pending = async function* (this: ConsumerTerm) {
    ConsumerTerm.prototype.pending = pending
    skippedMs += 400
    yield* pending.call(this)
    await until(() => this.isActive || this.signal.aborted)
  }
  await node.consume('mail', deposits, relay, options)
  await t.resolves(until(async () => (await withdrawn()).length === 1))
})
