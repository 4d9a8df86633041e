// Virtual time.
import { silentLogger, sleep, systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { openStore, type StoreStatus } from '../../../src/index.ts'
import { people } from '../../support/people.ts'
import { virtualQuorum } from '../../support/virtual-quorum.ts'
import { collect } from '../metrics/collect.ts'

const codesOf = ({ problems }: StoreStatus): string[] => problems.map(({ code }) => code)

async function measured(t: Test, probes: boolean) {
  const { metrics, gauges } = collect()
  const quorum = await virtualQuorum(t, (id, faults, clock) => ({
    machine: { clock, probeDisk: probes ? () => faults.sync() : undefined },
    ...(id === 2 && { metrics }),
  }))
  return { ...quorum, gauges }
}

for (const isIdle of [false, true])
  t.test(`a disk that hangs is a problem of its ${isIdle ? 'idle ' : ''}node`, async (t) => {
    const { time, faults, status, write, gauges } = await measured(t, isIdle)
    const hung = Promise.withResolvers<void>()
    faults(2).sync = () => hung.promise
    if (!isIdle) await write(1)
    await time.advance(15_000)
    t.equal(codesOf(await status(2)).includes('STORE_DISK_STALLED'), true)
    t.equal((await status(1)).spareVoters, 0)
    t.ok(gauges.store_disk_latency_seconds! > 10)
    hung.resolve()
    await time.advance(10_000)
    t.match(await status(2), { spareVoters: 1, problems: { length: 0 } })
  })

t.test('so is a disk that takes 1.5 s for each sync', async (t) => {
  const { time, faults, status } = await measured(t, true)
  faults(1).sync = () => sleep(time, 1_500)
  await time.advance(15_000)
  t.same([codesOf(await status(1)), (await status(3)).spareVoters], [['STORE_DISK_STALLED'], 0])
})

t.test('an event loop that is blocked again and again is a problem, and its disk is not', async (t) => {
  const { time, faults, status, gauges } = await measured(t, true)
  // Its result waits for the event loop.
  faults(2).sync = () => sleep(time, 900).then(() => sleep(time, faults(2).blockedUntilMs - time.now()))
  for (let round = 0; round < 7; round++) {
    faults(2).blockedUntilMs = time.now() + 3_000
    await time.advance(3_000)
    t.ok(gauges.store_event_loop_delay_seconds! >= 1)
    await time.advance(900)
    t.equal((await status(1)).spareVoters, 0)
  }
  t.same(codesOf(await status(2)), ['STORE_EVENT_LOOP_BLOCKED'])
  await time.advance(20_000)
  t.match(await status(2), { spareVoters: 1, problems: { length: 0 } })
})

t.test('one long pause is no problem', async (t) => {
  const { time, faults, status } = await measured(t, true)
  faults(2).blockedUntilMs = time.now() + 60_000
  await time.advance(61_000)
  t.same(codesOf(await status(2)), [])
})

t.test('a node whose network keeps failing is flapping', async (t) => {
  const { time, network, status } = await virtualQuorum(t)
  for (let round = 0; round < 5; round++) {
    network.partition(['node-2'], ['node-1', 'node-3'])
    await time.advance(5_000)
    network.heal()
    await time.advance(7_000)
  }
  t.match(await status(2), { ready: true, spareVoters: 0 })
  t.ok(codesOf(await status(2)).includes('STORE_NODE_FLAPPING'))
})

t.test("a program's clock that skips ahead is not taken for a blocked event loop", async (t) => {
  let nowMs = 0
  const clock = {
    ...systemClock,
    now: () => systemClock.now() + nowMs,
    setTimer: (ms: number, run: () => void) =>
      systemClock.setTimer(ms === 1_000 ? 5 : ms, () => ((nowMs += ms === 1_000 ? 3_000 : 0), run())),
  }
  await using store = await openStore(people, { path: t.testdir(), clock, logger: silentLogger })
  const fromMs = nowMs
  await until(() => nowMs > fromMs + 60_000)
  t.same((await store.status()).problems, [])
})
