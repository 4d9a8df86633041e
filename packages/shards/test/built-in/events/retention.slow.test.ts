// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { systemClock } from '@quorate/base'
import t from 'tap'
import { codeOf } from '../../support/cluster.ts'
import { counters, Service } from '../service.ts'
import { drain, openLedger, paid } from './ledger.ts'

const keepMs = 20_000
const dayMs = 86_400_000
const blocks = /#log\//

t.test(
  'a later write deletes the expired events on every replica, and an idle shard keeps them',
  async (t) => {
    const { service, client, pay } = await openLedger(t, 1, keepMs)
    const cursors = await Array.fromAsync([1, 2, 3], (cents) =>
      pay('ann', cents).then(() => client.cursors()),
    )
    await sleep(10_000)
    await pay('ann', 4)
    await sleep(12_000)
    t.strictSame(await drain(client.subscribe()), paid(1, 2, 3, 4))
    await client.execute.add('ann')
    await t.rejects(client.subscribe().next(), { code: 'SHARD_HISTORY_GONE', message: /its first events/ })
    const outcomes = await Promise.all(cursors.map((after) => drain(client.subscribe({ after }))))
    t.strictSame(outcomes, [['SHARD_HISTORY_GONE'], ['SHARD_HISTORY_GONE'], paid(4)])
    for (const id of [11, 12, 13]) t.equal((await service.keys(id, blocks)).length, 1)
    const after = await client.cursors()
    await sleep(keepMs)
    await client.execute.add('ann')
    t.strictSame([await drain(client.subscribe({ after })), await service.keys(11, blocks)], [[], []])
    await pay('ann', 5)
    t.strictSame(await drain(client.subscribe({ after })), paid(5))
  },
)

for (const errorMs of [-40 * dayMs, 40 * dayMs])
  t.test(
    `a leader and a client whose clock is wrong by ${errorMs / dayMs} days do not change the retention`,
    async (t) => {
      let wrongMs = 0
      const clock = { ...systemClock, wallTime: () => systemClock.wallTime() + wrongMs }
      const { ledger, service } = await openLedger(t, 1, keepMs, { server: { clock } })
      const client = service.typed(ledger, { clock })
      for (const [cents, ms] of [0, errorMs, 0].entries()) {
        wrongMs = ms
        await client.execute.pay('ann', { cents: [cents] })
      }
      await sleep(keepMs - 1_000)
      await client.execute.add('ann')
      t.strictSame(await drain(client.subscribe()), paid(0, 1, 2))
      await sleep(1_000)
      await client.execute.add('ann')
      t.strictSame(await drain(client.subscribe()), ['SHARD_HISTORY_GONE'])
    },
  )

t.test("a leader does not count the time that its predecessor's clock has missed", async (t) => {
  const { service, client, pay } = await openLedger(t, 1, keepMs)
  await pay('ann', 1)
  const after = await client.cursors()
  await sleep(2 * keepMs)
  await service.restart(12)
  await service.lead(12)
  await pay('ann', 2)
  await service.lead(11)
  await client.execute.add('ann')
  t.strictSame(await drain(client.subscribe({ after })), paid(2))
})

t.test('events expire although the servers restart more often, and no write has events', async (t) => {
  const { ledger, service, client, pay } = await openLedger(t, 1, 40_000)
  await pay('ann', 1)
  for (let count = 0; count < 3; count++) {
    await service.deploy(ledger)
    await sleep(17_000)
    await client.execute.add('ann')
  }
  t.strictSame(await drain(client.subscribe()), ['SHARD_HISTORY_GONE'])
})

t.test(
  'on a full disk, an event counts as growth, and a refused command deletes the expired ones',
  async (t) => {
    const { service, client, pay } = await openLedger(t, 1, keepMs)
    for (let count = 0; count < 40; count++) await pay('ann', count)
    await client.execute.put('old', { text: 'x'.repeat(100) })
    for (const id of [11, 12, 13]) service.freeBytes.set(id, 1_000)
    await sleep(2_000)
    await codeOf(client.execute.add('ann'))
    await sleep(2_000)
    t.equal(await codeOf(client.execute.note('ann', { length: 1 })), 'SHARD_DISK_FULL')
    t.equal(await codeOf(client.execute.purge('old', { note: 'x'.repeat(200) })), 'SHARD_DISK_FULL')
    t.equal(await codeOf(client.execute.purge('old', { note: 'x' })), 'ok')
    await sleep(keepMs + 100)
    t.equal(await codeOf(pay('ann', 1)), 'SHARD_DISK_FULL')
    await sleep(100)
    t.strictSame(await service.keys(11, blocks), [])
  },
)

t.test("the gauges have the bytes and the age of each server's events", async (t) => {
  const { service, client } = await openLedger(t, 2, keepMs)
  const gauges = (id: number) =>
    ['event_bytes', 'oldest_event_age_seconds'].map((name) => service.metrics.get(`shard_${name} ${id}`))
  t.strictSame(gauges(11), [0, 0])
  await client.execute.note({ shard: 0 }, { length: 1_000 })
  await sleep(10_000)
  await client.execute.note({ shard: 1 }, { length: 500 })
  await service.restart(13)
  await sleep(keepMs - 5_000)
  // A block has a header of 31 bytes, and its array, label and data take 13 more.
  const isAbout = ([bytes, seconds]: unknown[], expected: number[]) =>
    bytes === expected[0] && Math.abs(Number(seconds) - expected[1]!) <= 3
  for (const id of [11, 13]) t.ok(isAbout(gauges(id), [1_588, 25]), gauges(id).join())
  await client.execute.note({ shard: 0 }, { length: 300 })
  await sleep(1_000)
  for (const id of [11, 13]) t.ok(isAbout(gauges(id), [888, 16]), gauges(id).join())
})

t.test('a definition without events stores no row for them', async (t) => {
  const service = await Service.of(t)
  await service.typed(counters).execute.add('ann')
  t.strictSame(await service.keys(11, /#log/), [])
})
