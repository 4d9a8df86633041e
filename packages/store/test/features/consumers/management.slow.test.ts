// Virtual time.
import { until } from '@quorate/testkit'
import t from 'tap'
import type { Any } from '../../../src/schema/definition/any.ts'
import { deposits, openConsuming, relay, steady } from '../../support/consuming.ts'

for (const options of [{}, { key: () => 'all' }])
  t.test(
    `a consumer that has paused at a bad event is listed, skipped and resumed, with options [${Object.keys(options).join()}]`,
    async (t) => {
      const { node, client, withdrawn, caughtUp, info } = await openConsuming(t, 3)
      let bad = 2
      const handler = (event: Any, delivery: Any) =>
        event.offset === bad
          ? Promise.reject(Object.assign(new Error('ann is unknown'), { code: 'E_MAIL' }))
          : relay(event, delivery)
      await node.consume('mail', deposits, handler, { ...steady, retries: 1, onFailure: 'pause', ...options })
      await until(async () => (await info()).state === 'paused')
      const paused = await info()
      t.match(paused, {
        name: 'mail',
        position: 1,
        query: [{ types: ['Deposited'], tags: [] }],
        failure: { offset: 2, code: 'E_MAIL', message: 'ann is unknown' },
      })
      t.strictSame(JSON.parse(JSON.stringify(paused)), paused)
      await t.rejects(client.consumers.skip('mail', { position: 0 }), { code: 'STORE_CONSUMER_MOVED' })
      t.equal(await client.consumers.skip('mail', paused), 2)
      bad = 0
      await client.consumers.replay('mail')
      await client.consumers.resume('mail')
      await caughtUp('mail')
      t.same(await withdrawn(), [1, 2, 3])
      t.match(await info(), { state: 'held', nodeId: 1, position: 3, lagMs: 0 })
      await t.rejects(client.consumers.skip('mail', { position: 3 }), { code: 'STORE_CONSUMER_MOVED' })
    },
  )

t.test('a pause keeps events from the handler, and a seek moves the position both ways', async (t) => {
  const { node, client, deposit, caughtUp, info } = await openConsuming(t, 2)
  const seen: number[] = []
  const consumer = await node.consume('mail', deposits, ({ data }: Any) => void seen.push(data.cents))
  await caughtUp('mail')
  await client.consumers.pause('mail')
  await deposit('ann', 3)
  await until(() => !consumer.isActive)
  await t.rejects(client.consumers.seek('mail', { position: 2, to: 1e6 }), { code: 'STORE_HISTORY_LOST' })
  await client.consumers.seek('mail', { position: 2, to: 'now' })
  await client.consumers.resume('mail')
  await deposit('ann', 4)
  await caughtUp('mail')
  await node.consumers.seek('mail', { position: (await info()).position, to: 1 })
  await caughtUp('mail')
  t.same(seen, [1, 2, 4, 2, 3, 4])
})

t.test('a stalled call from before a seek cannot overtake the earlier events of its key', async (t) => {
  const { node, withdrawn, info } = await openConsuming(t, 2)
  const calls: Any[] = []
  const handler = (event: Any, delivery: Any) =>
    calls.push(delivery) === 1 ? relay(event, delivery) : new Promise(() => undefined)
  await node.consume('mail', deposits, handler, {
    key: () => 'all',
    leaseMs: 400,
    stallMs: 400,
    retries: Infinity,
  })
  await until(() => calls.length >= 2)
  await node.consumers.seek('mail', { position: 1, to: 0 })
  await until(async () => (await info()).pending === 2)
  await t.rejects(calls[1].execute.withdraw({ account: 'ann', cents: 2 }), { code: 'STORE_CONSUMER_FENCED' })
  t.same(await withdrawn(), [1])
})

t.test('names of any length are listed in order, and an unknown one is refused', async (t) => {
  const { node, client } = await openConsuming(t, 0)
  const names = Array.from({ length: 110 }, (_, index) => `${index}${'é'.repeat(index)}`).toSorted()
  await Promise.all(names.map(async (name) => (await node.consume(name, deposits, relay)).close()))
  await client.consumers.remove(names.pop())
  t.same(
    (await client.consumers.list()).map(({ name }: Any) => name),
    names,
  )
  for (const call of ['pause', 'resume', 'replay', 'discard'])
    await t.rejects(client.consumers[call]('other'), { code: 'STORE_CONSUMER_UNKNOWN' })
  await t.rejects(client.consumers.reached('other', 0), { code: 'STORE_CONSUMER_UNKNOWN' })
})

t.test(
  'a client lists with describe, and needs the right to a name for its messages and changes',
  async (t) => {
    const audited: unknown[] = []
    const authorization = {
      isAllowed: ({ resourceType, operation }: Any) => resourceType !== 'cluster' || operation === 'describe',
      commandNeeds: () => [],
      consumerNeeds: ({ name }: Any) => (name === 'own' ? [] : undefined),
      audit: {
        debug() {},
        warn() {},
        error() {},
        info: ({ consumer, api }: Any) => consumer && audited.push(`${api} ${consumer}`),
      },
    }
    const { node, client } = await openConsuming(t, 1, { authorization })
    for (const name of ['other', 'own'])
      await (
        await node.consume(name, deposits, () => Promise.reject(new Error('secret')), { retries: 0 })
      ).failed
    t.same(
      (await client.consumers.list()).map(({ failure }: Any) => failure.message),
      [undefined, 'secret'],
    )
    for (const call of [client.consumers.pause('other'), client.consumers.reached('other', 0)].map((each) =>
      t.rejects(each, { code: 'STORE_NOT_AUTHORIZED' }),
    ))
      await call
    await client.consumers.pause('own')
    t.same(audited, ['consumers.pause own'])
  },
)

t.test('a skip never takes a healthy event for the failing one, and a purge drops the message', async (t) => {
  const { node, deposit, erase, info } = await openConsuming(t, 1)
  await deposit('bob', 2)
  const fail = () => Promise.reject(new Error('ann is unknown'))
  await node.consume('mail', deposits, fail, { retries: 0, onFailure: 'pause' })
  await until(async () => (await info()).state === 'paused')
  await erase('ann')
  await node.purge()
  t.strictSame(Object.keys((await info()).failure), ['offset', 'timeMs', 'code'])
  await t.rejects(node.consumers.skip('mail', await info()), { code: 'STORE_CONSUMER_MOVED' })
})

t.test('a repeated skip fails although an earlier deadline holds the position', async (t) => {
  const { node, info } = await openConsuming(t, 2)
  const dueAt = ({ offset }: Any) => (offset === 1 ? 4e12 : 0)
  const fail = () => Promise.reject(new Error())
  await node.consume('mail', deposits, fail, { dueAt, retries: 0, onFailure: 'pause' })
  await until(async () => (await info()).state === 'paused')
  t.equal(await node.consumers.skip('mail', { position: 0 }), 2)
  await t.rejects(node.consumers.skip('mail', { position: 0 }), { code: 'STORE_CONSUMER_MOVED' })
})

t.test('a skip does not park a deadline that lies ahead', async (t) => {
  const { node, info } = await openConsuming(t, 1)
  await node.consume('mail', deposits, relay, { dueAt: () => 4e12 })
  await until(async () => (await info()).pending === 1)
  await t.rejects(node.consumers.skip('mail', await info()), { code: 'STORE_CONSUMER_MOVED' })
})
