// Virtual time.
import { setTimeout as delay } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t from 'tap'
import { openStore, sharedOrdering } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { consumed, deposits, openConsuming, relay, steady } from '../../support/consuming.ts'
import { SharedTable } from '../../support/shared-table.ts'
import { captureWarnings } from '../../support/warnings.ts'
import { inside } from '../../support/inside.ts'

t.test(
  'a dead holder is replaced although every request changes the leader, and a live one is not',
  async (t) => {
    captureWarnings(t)
    const table = new SharedTable(() => 0.5)
    const open = (): Promise<Any> =>
      openStore(consumed, {
        log: sharedOrdering(table.log()),
        history: 'permanent',
      })
    await using dead = await open()
    await using second = await open()
    await using third = await open()
    const start = (store: Any) => store.consume('pay', deposits, relay, { leaseMs: 2_000 })
    const [holder, ...others] = [await start(dead), await start(second), await start(third)]
    await delay(2_500)
    await until(() => holder.isActive)
    t.notOk(others.some(({ isActive }) => isActive))
    inside(dead).commands.call = () => Promise.reject(Object.assign(new Error(), { code: 'STORE_CLOSED' }))
    const offset = await second.execute.deposit({ account: 'ann', cents: 1 })
    await second.consumers.reached('pay', offset, { signal: AbortSignal.timeout(20_000) })
  },
)

t.test('a holder that cannot read gives the name up, and competes again once it can', async (t) => {
  const { node, client, deposit, withdrawn } = await openConsuming(t, 0)
  const start = (store: Any) => store.consume('pay', deposits, relay, { leaseMs: 400 })
  const { reader } = inside(node).eventHistory
  reader.page = () => Promise.reject(Object.assign(new Error(), { code: 'STORE_NO_LEADER' }))
  const [, other] = [await start(node), await start(client)]
  await deposit('ann', 1)
  await until(() => other.isActive)
  delete reader.page
  await other.close()
  await deposit('ann', 2)
  await until(async () => (await withdrawn()).length === 2)
})

t.test(
  'a holder that gets no responses stops claiming the name, and competes again once it does',
  async (t) => {
    const { node, client, deposit, withdrawn } = await openConsuming(t, 0)
    const start = (store: Any) => store.consume('pay', deposits, relay, { leaseMs: 400 })
    const [, other] = [await start(node), await start(client)]
    const caller = inside(node).commands
    const call = caller.call.bind(caller)
    const unknown = Object.assign(new Error(), { code: 'STORE_OUTCOME_UNKNOWN' })
    caller.call = (command: string, ...rest: unknown[]) =>
      call(command, ...rest).then((result: unknown) =>
        command.includes('consumer') ? Promise.reject(unknown) : result,
      )
    await until(() => other.isActive)
    caller.call = call
    await other.close()
    await deposit('ann', 1)
    await until(async () => (await withdrawn()).length === 1)
  },
)

t.test('a close hands the name over without waiting for the lease', async (t) => {
  const { node, client } = await openConsuming(t, 0)
  const start = (store: Any) => store.consume('pay', deposits, relay, { leaseMs: 3_600_000 })
  const [first, second] = [await start(node), await start(client)]
  await first.close()
  await until(() => second.isActive)
})

t.test('a command that writes nothing does not use up the event', async (t) => {
  const { client, withdrawn, caughtUp, codes } = await openConsuming(t, 3)
  const failing = new Set([2])
  await client.consume(
    'pay',
    deposits,
    async (event: Any, delivery: Any) => {
      const status = await delivery.execute.look()
      if (failing.delete(event.offset)) throw new Error('no')
      if (status === 'open') await relay(event, delivery)
    },
    steady,
  )
  await caughtUp('pay')
  t.same([await withdrawn(), codes()], [[1, 2, 3], []])
})

t.test('a failure after the commit is counted, and its offset is listed', async (t) => {
  const { node, info, gauges } = await openConsuming(t, 1)
  await node.consume('pay', deposits, (event: Any, delivery: Any) =>
    relay(event, delivery).then(() => Promise.reject(new Error('late'))),
  )
  await until(async () => (await info()).failure !== undefined)
  t.match(
    [await info(), gauges.get('store_consumer_failures')],
    [{ position: 1, failure: { offset: 1, message: 'late' } }, 1],
  )
})

t.test("an error of the handler's other calls is no outage", async (t) => {
  const { node } = await openConsuming(t, 1)
  const handler = () => Promise.reject(Object.assign(new Error(), { code: 'STORE_RESULT_PURGED' }))
  const consumer = await node.consume('pay', deposits, handler, { ...steady, retries: 1 })
  t.match(await consumer.failed, { code: 'STORE_CONSUMER_FAILED', cause: { code: 'STORE_RESULT_PURGED' } })
})

t.test('a name has a lag during an outage, and while no process runs it', async (t) => {
  const { node, info, gauges } = await openConsuming(t, 1)
  const call = inside(node).commands.call.bind(inside(node).commands)
  inside(node).commands.call = (name: string, ...rest: Any[]) =>
    name.endsWith('withdraw')
      ? Promise.reject(Object.assign(new Error(), { code: 'STORE_UPGRADE_PENDING' }))
      : call(name, ...rest)
  const consumer = await node.consume('pay', deposits, relay)
  await until(() => consumer.lagMs > 100)
  await consumer.close()
  t.match(await info(), { state: 'free', position: 0 })
  t.ok((await info()).lagMs > 100)
  await until(() => gauges.get('store_consumer_lag_ms')! > 500)
})

const stalls = {
  'never returns': () => new Promise(() => undefined),
  'obeys its signal': (signal: AbortSignal) => delay(60_000, undefined, { signal }),
}
for (const [what, stall] of Object.entries(stalls))
  for (const holders of [1, 2])
    t.test(`a handler that ${what} uses up its retries in ${holders} processes`, async (t) => {
      const { node, client, withdrawn, caughtUp, info } = await openConsuming(t, 2)
      const handler = (event: Any, delivery: Any) =>
        event.offset === 1 ? stall(delivery.signal) : relay(event, delivery)
      for (const store of [node, client].slice(0, holders))
        await store.consume('pay', deposits, handler, {
          leaseMs: 200,
          stallMs: 100,
          retries: 1,
          onFailure: 'park',
        })
      await caughtUp('pay')
      t.same([await withdrawn(), (await info()).parked], [[2], [1]])
    })

t.test('a slow handler that has stalled still handles its event', async (t) => {
  const { node, caughtUp, info } = await openConsuming(t, 1)
  await node.consume('pay', deposits, () => delay(300), { leaseMs: 100, stallMs: 50, retries: Infinity })
  await caughtUp('pay')
  t.match(await info(), { position: 1, failure: { code: 'STORE_CONSUMER_STALLED' } })
})

for (const options of [{}, { batch: 2 }, { key: () => 'all' }])
  t.test(
    `a wider query catches up once on what the old holder left out, with options [${Object.keys(options).join()}]`,
    async (t) => {
      const { node, client, deposit, withdrawn, caughtUp, codes } = await openConsuming(t, 0)
      const narrow = () => node.consume('mail', deposits, relay)
      const handler = (given: Any, { execute }: Any) => {
        const [first, ...others] = [given].flat()
        if (others.length > 0 || first.data.cents === failing) throw new Error('no')
        return execute.withdraw(first.data)
      }
      const wide = () =>
        client.consume('mail', { types: ['Owed', 'Deposited'] }, handler, { retries: 0, ...options })
      const owe = (cents: number) => node.execute.owe({ account: 'ann', cents })
      let [failing, old] = [12, await narrow()]
      await owe(10)
      await deposit('ann', 1)
      await caughtUp('mail')
      // The store remembers the process that has asked, so a restart loses nothing.
      await (await wide()).close()
      for (const cents of [2, 3]) await owe(9 + cents).then(() => deposit('ann', cents))
      await caughtUp('mail')
      await old.close()
      await (
        await wide()
      ).failed
      ;[failing, old] = [0, await narrow()]
      await (await wide()).close()
      await owe(13).then(() => deposit('ann', 4))
      await caughtUp('mail')
      await old.close()
      // The narrow holder has parked an event that was pending, because it cannot handle it.
      await client.consumers.replay('mail')
      await wide()
      await caughtUp('mail')
      t.same(
        (await withdrawn()).toSorted((a: Any, b: Any) => a - b),
        [1, 2, 3, 4, 11, 12, 13],
      )
      t.ok(codes().includes('STORE_CONSUMER_QUERY_CHANGED'))
    },
  )

t.test('a wider query that has held the name loses nothing while the old one holds it again', async (t) => {
  const { node, deposit, withdrawn, caughtUp } = await openConsuming(t, 0)
  const queries = [{ types: ['Owed', 'Deposited'] }, deposits]
  for (let turn = 0; turn < 5; turn++) {
    await using _ = await node.consume('mail', queries[turn % 2], relay)
    await node.execute.owe({ account: 'ann', cents: 10 + turn })
    await deposit('ann', 1 + turn)
    await caughtUp('mail')
  }
  t.same(await withdrawn(), [10, 1, 2, 11, 12, 3, 4, 13, 14, 5])
})

t.test("after: 'now' starts at the present, and an impossible after stores nothing", async (t) => {
  const { client, deposit, withdrawn, caughtUp } = await openConsuming(t, 3)
  const ahead = await client.consume('pay', { ...deposits, after: 100 }, relay)
  t.match(await ahead.failed, { code: 'STORE_HISTORY_LOST' })
  t.same(await client.consumers.list(), [])
  await client.consume('pay', { ...deposits, after: 'now' }, relay)
  await deposit('ann', 4)
  await caughtUp('pay')
  t.same(await withdrawn(), [4])
})

t.test('a consumer warns if events were erased while it was stopped, and a new one does not', async (t) => {
  const { node, client, deposit, erase, caughtUp, codes } = await openConsuming(t, 0)
  await (await node.consume('old', deposits, relay)).close()
  await deposit('ann', 1)
    .then(() => erase('ann'))
    .then(() => deposit('bob', 2))
  await client.consume('new', deposits, relay)
  await caughtUp('new')
  t.same(codes(), [])
  await client.consume('old', deposits, relay)
  await caughtUp('old')
  t.same(codes(), ['STORE_CONSUMER_OVERTAKEN'])
})

t.test("a purge reads the stored result of a consumer's command", async (t) => {
  const { node, client, erase, caughtUp, withdrawn } = await openConsuming(t, 1)
  await client.consume('pay', deposits, relay)
  await caughtUp('pay')
  await erase('bob')
  await node.purge()
  t.same(await withdrawn(), [1])
})
