// Virtual time.
import { setTimeout as delay } from 'node:timers/promises'
import { freeAddress } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import {
  backupStore,
  connectStore,
  importEvents,
  openStore,
  Refusal,
  restoreStore,
} from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { bank } from '../../support/entity-bank.ts'
import { centsOf, range } from '../../support/ledger.ts'
import { captureWarnings } from '../../support/warnings.ts'
import { inside } from '../../support/inside.ts'

const permanent = { history: 'permanent' } as const
const deposits = { types: ['Deposited'] }
const quick = { leaseMs: 400, backoffMs: 1 }

/** A node and a client, and deposits of 1 to `count` cents. */
async function open(t: Test, count: number, options: object = {}) {
  const opened: Any[] = []
  t.teardown(async () => {
    for (const each of opened) await each.close()
  })
  const [path, peers, warnings] = [t.testdir(), { 1: await freeAddress() }, captureWarnings(t)]
  const node: Any = await openStore(bank, { id: 1, peers, path: `${path}/node`, ...permanent, ...options })
  const client: Any = connectStore(bank, { peers })
  opened.push(client, node)
  await node.execute.depositMany({ account: 'ann', cents: 1, count })
  const withdrawn = () => centsOf(node.events({ types: ['Withdrawn'] }))
  return { node, client, path, withdrawn, codes: () => warnings.map(({ code }) => code) }
}

const relay = ({ data }: Any, { execute }: Any) => execute.withdraw(data)

t.test('one process holds a name, and another continues at its position', async (t) => {
  const { node, client } = await open(t, 3)
  const seen: string[] = []
  const start = (store: Any, who: string) =>
    store.consume('mail', deposits, ({ data }: Any) => void seen.push(`${who} ${data.cents}`), quick)
  const [first, second] = [await start(client, 'client'), await start(node, 'node')]
  await until(() => seen.length === 3)
  t.same([first.isActive, second.isActive], [true, false])
  await client.close()
  const offset = await node.execute.deposit({ account: 'ann', cents: 4 })
  await until(async () => (await second.status()).position === offset)
  t.same(seen, ['client 1', 'client 2', 'client 3', 'node 4'])
})

for (const place of ['node', 'client'] as const)
  t.test(`a consumer on a ${place} stops retrying an erased event, and gets the notice`, async (t) => {
    const opened = await open(t, 1)
    const seen = new Set<string>()
    const handler = ({ type, data }: Any) => {
      seen.add(type === '.erased' ? `erased ${data.removed.length}` : data.account)
      if (data.account === 'ann') throw new Error('no')
    }
    await opened[place].consume('mail', deposits, handler, { ...quick, retries: Infinity, erasures: true })
    await until(() => seen.size === 1)
    await opened.node.execute.deposit({ account: 'bob', cents: 1 }, { erase: { tags: ['account:ann'] } })
    await until(() => seen.size === 3)
    t.same([...seen], ['ann', 'bob', 'erased 1'])
  })

for (const place of ['node', 'client'] as const)
  t.test(
    `a running handler on a ${place} cannot write back an erased event, and other erasures cost it nothing`,
    async (t) => {
      const opened = await open(t, 1)
      const { node, withdrawn } = opened
      await node.execute.deposit({ account: 'bob', cents: 7 })
      const calls: string[] = []
      const handler = async ({ data }: Any, { execute }: Any) => {
        calls.push(data.account)
        await node.execute.deposit({ account: 'cy', cents: 1 }, { erase: { tags: ['account:ann'] } })
        await node.execute.deposit({ account: 'dan', cents: 1 }, { erase: { tags: ['account:cy'] } })
        await execute.withdraw({ account: 'bob', cents: data.cents })
      }
      const query = {
        anyOf: [
          { ...deposits, tags: ['account:ann'] },
          { ...deposits, tags: ['account:bob'] },
        ],
      }
      const consumer = await opened[place].consume('mail', query, handler, quick)
      await until(async () => (await withdrawn()).length > 0)
      await consumer.close()
      t.same([calls, await withdrawn()], [['ann', 'bob'], [7]])
    },
  )

t.test('a consumer does not get the rest of a page that was erased meanwhile', async (t) => {
  const { node } = await open(t, 3)
  const seen: string[] = []
  await node.consume('mail', deposits, async ({ data }: Any) => {
    if (seen.push(data.account) === 1)
      await node.execute.deposit({ account: 'bob', cents: 1 }, { erase: { tags: ['account:ann'] } })
  })
  await until(() => seen.includes('bob'))
  t.same(seen, ['ann', 'bob'])
})

t.test('a stalled handler loses the name, and its late command is fenced', async (t) => {
  const { node, client, withdrawn, codes } = await open(t, 3)
  const [resumed, late] = [Promise.withResolvers<void>(), Promise.withResolvers<unknown>()]
  const stalling = async (event: Any, delivery: Any) => {
    await resumed.promise
    late.resolve([delivery.signal.aborted, await relay(event, delivery).catch(({ code }: Any) => code)])
  }
  await client.consume('saga', deposits, stalling, { ...quick, stallMs: 50 })
  await node.consume('saga', deposits, relay, quick)
  await until(async () => (await withdrawn()).length === 3)
  resumed.resolve()
  t.same(await late.promise, [true, 'STORE_CONSUMER_FENCED'])
  t.same([await withdrawn(), codes()], [[1, 2, 3], ['STORE_CONSUMER_STALLED']])
})

t.test('a command runs once, although its response is lost or its handler fails afterwards', async (t) => {
  const { node, withdrawn, codes } = await open(t, 4)
  const { commands } = inside(node)
  const call = commands.call.bind(commands)
  let lost = 0
  commands.call = (name: string, ...rest: Any[]) =>
    name.endsWith('withdraw') && lost++ === 1
      ? call(name, rest[0], () => undefined).then(() =>
          Promise.reject(Object.assign(new Error(), { code: 'STORE_OUTCOME_UNKNOWN' })),
        )
      : call(name, ...rest)
  const second: string[] = []
  const handler = async (event: Any, delivery: Any) => {
    await relay(event, delivery).catch(() => undefined)
    if (event.data.cents === 3) throw new Error('afterwards')
    if (event.data.cents === 4) await relay(event, delivery).catch(({ code }: Any) => second.push(code))
  }
  await node.consume('saga', deposits, handler, quick)
  await until(() => second.length > 0)
  t.same(
    [await withdrawn(), second, codes()],
    [[1, 2, 3, 4], ['STORE_COMMAND_MISPLACED'], ['STORE_CONSUMER_FAILED']],
  )
})

t.test('a command that fails fails its event, even if the handler does not await it', async (t) => {
  const { node } = await open(t, 1)
  const handler = (_: Any, { execute }: Any) => void execute.pay({ account: 'ann', cents: 100 })
  const consumer = await node.consume('saga', deposits, handler, { ...quick, retries: 0 })
  t.match(await consumer.failed, { code: 'STORE_CONSUMER_FAILED', cause: Refusal })
})

t.test('a failing event is retried, and then stops the consumer before it', async (t) => {
  const { node, codes } = await open(t, 3)
  const seen: number[] = []
  const handler = ({ data }: Any) => {
    seen.push(data.cents)
    if (data.cents === 2) throw new Error('no')
  }
  const consumer = await node.consume('mail', deposits, handler, { ...quick, retries: 2 })
  t.match(await consumer.failed, {
    code: 'STORE_CONSUMER_FAILED',
    details: { offset: 2 },
    cause: { message: 'no' },
  })
  t.same(
    [seen, await consumer.status(), codes()],
    [[1, 2, 2, 2], { position: 1, parked: [] }, ['STORE_CONSUMER_FAILED']],
  )
  t.ok((await node.consume('mail', deposits, () => undefined)).isActive, 'it was released')
})

t.test('parked events are listed, replayed by the holder, and discarded', async (t) => {
  const { node, client, withdrawn } = await open(t, 5)
  const failing = new Set([2, 3, 4])
  const handler = (event: Any, delivery: Any) =>
    failing.has(event.data.cents) ? Promise.reject(new Error('no')) : relay(event, delivery)
  const options = { ...quick, retries: 0, onFailure: 'park' }
  await node.consume('saga', deposits, handler, options)
  const other = await client.consume('saga', deposits, handler, options)
  await until(async () => (await other.status()).position === 5)
  t.same((await other.status()).parked, [2, 3, 4])
  failing.delete(3)
  await other.discard([4])
  await other.replay()
  await until(async () => (await other.status()).parked.length === 1)
  await node.execute.deposit({ account: 'ann', cents: 6 })
  await until(async () => (await withdrawn()).length === 4)
  t.same([await withdrawn(), (await other.status()).parked], [[1, 5, 3, 6], [2]])
})

t.test('a position survives a snapshot and a restore, and no reader sees it', async (t) => {
  const { node, path, withdrawn } = await open(t, 2)
  const consumer = await node.consume('saga', deposits, relay, quick)
  await until(async () => (await withdrawn()).length === 2)
  await consumer.close()
  await node.execute.deposit({ account: 'ann', cents: 3 })
  t.same(
    new Set((await Array.fromAsync<Any>(node.history())).map(({ record }) => record.type)),
    new Set(['Deposited', 'Withdrawn']),
  )
  await backupStore(node, `${path}/backup`)
  await using restored: Any = await restoreStore(bank, `${path}/backup`, {
    path: `${path}/restored`,
  })
  const next = await restored.consume('saga', deposits, relay, quick)
  await until(async () => (await next.status()).position > 2)
  t.same(await centsOf(restored.events({ types: ['Withdrawn'] })), [1, 2, 3])
  await next.remove()
  t.same(await next.status(), { position: 0, parked: [] })
})

t.test('the lag is the age of the event that is being handled', async (t) => {
  let lagMs = 0
  const metrics = {
    set: (name: string, value: number) => void (name === 'store_consumer_lag_ms' && (lagMs = value)),
    add() {},
    record() {},
  }
  const { node } = await open(t, 1, { metrics })
  const handled = Promise.withResolvers<void>()
  const consumer = await node.consume('slow', deposits, () => handled.promise)
  await until(() => lagMs >= 500)
  handled.resolve()
  await until(() => consumer.lagMs === 0)
  await consumer.close()
  await until(() => lagMs === 0)
  t.equal((await consumer.status()).position, 1)
})

t.test('a client needs a right for the name', async (t) => {
  const authorization = {
    isAllowed: ({ resourceType }: Any) => resourceType !== 'cluster',
    commandNeeds: () => [],
    eventNeeds: () => [],
    consumerNeeds: ({ name }: Any) => (name === 'own' ? [] : undefined),
  }
  const { node, client, withdrawn } = await open(t, 1, { authorization })
  await t.rejects(client.consume('other', deposits, relay), { code: 'STORE_NOT_AUTHORIZED' })
  await client.consume('own', deposits, relay)
  await until(async () => (await withdrawn()).length === 1)
  t.ok((await node.consume('other', deposits, () => undefined)).isActive)
})

t.test('invalid arguments, and a store without permanent history, are refused', async (t) => {
  await using store: Any = await openStore(bank, { path: t.testdir() })
  await t.rejects(store.consume('a', {}, relay), { code: 'STORE_HISTORY_DISABLED' })
  await t.rejects(store.consume('', {}, relay), { code: 'STORE_QUERY_INVALID' })
  await t.rejects(store.consume('a', { type: 'Deposited' }, relay), { code: 'STORE_QUERY_INVALID' })
  await t.rejects(store.consume('a', {}, relay, { retry: 1 }), TypeError)
  t.equal(store.offset, 0)
})

for (const count of [0, 1_200]) {
  t.test(`a subscription tells when it has caught up with ${count} events`, async (t) => {
    const { node, client } = await open(t, count)
    for (const [index, store] of [node, client].entries()) {
      const [seen, calls] = [[] as number[], [] as number[]]
      const onCaughtUp = () => {
        calls.push(seen.length)
        void delay(20).then(() => node.execute.deposit({ account: 'ann', cents: 0 }))
      }
      for await (const { offset } of store.subscribe({ ...deposits, onCaughtUp }))
        if (seen.push(offset) > count + index) break
      t.same([calls, seen], [[count + index], range(1, count + index + 2)])
    }
  })
}

t.test('a backup of version 1 has its consumer and its import', async (t) => {
  captureWarnings(t)
  const fixture = `${import.meta.dirname}/../../fixtures/system-rows-1`
  await using store = await restoreStore(bank, `${fixture}/sample.backup`, { path: t.testdir() })
  const consumer = await store.consume('mail', {}, () => t.fail('an event was delivered again'))
  t.same(await consumer.status(), { position: 5, parked: [3] })
  t.same(await importEvents(store, `${fixture}/events.jsonl`), { imported: 0, skipped: 3 })
})
