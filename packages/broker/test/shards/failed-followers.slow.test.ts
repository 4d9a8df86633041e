import { sleep } from '@quorate/base'
import t, { type Test } from 'tap'
import { Counters } from './counters.ts'
import { recordedLogger } from './recorded-logger.ts'

const never = new Promise(() => undefined)
const reset = (): Promise<never> => Promise.reject(new Error('connection reset'))

/** Server 11 leads one counter. */
async function open(t: Test, replicas = [11, 12, 13], minimum = 2, maxLagMs = 600) {
  const { logger, lines, warnings } = recordedLogger()
  const system = await Counters.open([11, 12, 13], [replicas], {}, minimum, { logger, maxLagMs })
  const { cluster } = system
  const { clock } = cluster
  t.teardown(() => cluster.close())
  /** @returns its milliseconds */
  const write = async (mark: string) => {
    const startMs = clock.now()
    return clock.settle(system.increment(11, mark).then(() => clock.now() - startMs))
  }
  return { system, cluster, clock, lines, warnings, write, partition: () => system.partitions[0]! }
}

t.test('a follower whose send fails leaves the ISR at once, without a warning, and returns', async (t) => {
  const { system, cluster, clock, lines, warnings, write, partition } = await open(t)
  system.transit = (_, to, kind) => to === 13 && (kind === 'write' ? reset() : sleep(clock, 200))
  t.ok((await write('a')) < 50)
  t.same(partition().isr, [11, 12])
  await cluster.until(() => system.isHealed)
  t.match(
    lines.filter(({ message }) => message.includes('leaves its ISR')),
    [{ level: 'info', message: 'broker 13 has missed a write' }],
  )
  t.same([system.valueOn(13), warnings()], ['a', []])
})

t.test('the write waits until the image shows that removal', async (t) => {
  const { system, cluster, clock, partition } = await open(t)
  await clock.settle(system.increment(11, 'f'))
  system.isolated.add(13)
  const wake = cluster.stallDisk(11)
  let isDone = false
  const write = system.increment(11, 'a').finally(() => (isDone = true))
  await clock.advance(200)
  t.same([partition().isr, isDone], [[11, 12], false])
  wake()
  t.equal(await clock.settle(write), 'fa')
})

for (const [situation, replicas, minimum, failing] of [
  ['both sends fail', [11, 12, 13], 2, [12, 13]],
  ['only the leader has the write', [11, 13], 1, [13]],
  ['the minimum is 3', [11, 12, 13], 3, [13]],
] as const)
  t.test(`a write waits for the copies if ${situation}`, async (t) => {
    const { system, clock, write, partition } = await open(t, [...replicas], minimum)
    const before = partition()
    system.transit = (_, to, kind) => {
      if (kind === 'write') return failing.some((id) => id === to) && reset()
      return to === 13 && sleep(clock, 200)
    }
    t.ok((await write('a')) >= 400)
    t.same(partition(), before)
  })

t.test('a follower that has missed a write stays if the other one leaves first', async (t) => {
  const { system, cluster, clock, partition } = await open(t, [11, 12, 13], 1, 5_000)
  system.transit = (_, to, kind) =>
    to === 13 && (kind === 'write' ? sleep(clock, 100).then(reset) : sleep(clock, 1_000))
  // The leader does not see the suspension yet, so its first removal has an outdated partition epoch.
  const wake = cluster.stallDisk(11)
  const write = system.increment(11, 'a')
  await clock.advance(10)
  await clock.settle(cluster.broker(12).suspend(partition()))
  const before = partition()
  await clock.advance(200)
  wake()
  await clock.settle(write)
  t.same(partition(), before)
})

t.test('a refused copy after an election removes no follower', async (t) => {
  const { system, clock, partition } = await open(t)
  let refusals = 2
  system.copying = (_, { brokerId }) => brokerId === 13 && refusals-- > 0 && reset()
  await clock.settle(system.move(0, [12, 11, 13]))
  await clock.settle(system.execute.electLeaders({ election: 'preferred', topicPartitions: null }))
  const before = partition()
  await clock.advance(20)
  t.equal(await clock.settle(system.increment(12, 'a')), 'a')
  t.same(partition(), before)
})

/** The copies to 13, which is outside the ISR, hang once they have paused the writes. */
async function openWithSlowFollower(t: Test) {
  const opened = await open(t)
  const { system, clock } = opened
  await system.stop(13)
  let pauses = 0
  system.transit = (_, to, kind) => to === 13 && kind === 'copy' && ++pauses && never
  await system.start(13)
  await opened.cluster.until(() => pauses > 0)
  await clock.advance(1_000)
  return { ...opened, pauses: () => pauses }
}

t.test('a slow follower outside the ISR pauses the writes for a fifth of the time', async (t) => {
  const { clock, pauses } = await openWithSlowFollower(t)
  await clock.advance(10_500)
  t.equal(pauses(), 4, 'of 600 ms each, in 12 s')
})

t.test('that follower is copied without delay once the shard needs it', async (t) => {
  const { system, cluster, partition } = await openWithSlowFollower(t)
  system.transit = () => undefined
  await cluster.clock.settle(cluster.broker(12).suspend(partition()))
  await t.resolves(cluster.until(() => partition().isr.includes(13), 1_200))
})
