/** What the balancer costs the active controller, with `--partitions` partitions of three replicas on 100 brokers. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Controller, defineController, type Place } from '@quorate/controller'
import { command, openStore, type Store } from '@quorate/store'
import { eventually } from '@quorate/testkit'
import { StepMeter } from './balancer/step-meter.ts'
import { beginCluster, commandTimeoutMs, createTopics } from './metadata/cluster.ts'
import type { Benchmark, Row } from './table.ts'

const brokers = 100
const replaceAfterMs = 10_000
const sampleMs = 10_000

/** Exactly even, so that the cluster starts at rest. */
const place: Place = ({ topic, partitions }) =>
  Array.from({ length: partitions }, (_, partitionId) => {
    const index = Number(topic.slice('topic-'.length)) * partitions + partitionId
    const gap = 1 + (Math.floor(index / brokers) % 49)
    return [0, 1, 2].map((replica) => 1 + ((index + replica * gap) % brokers))
  })

/** One controller runs in this process. The brokers are scripted. */
export const benchmark: Benchmark = async function* ({ partitions }) {
  await using stack = new AsyncDisposableStack()
  const path = await mkdtemp(join(tmpdir(), 'quorate-balancer-'))
  stack.defer(() => rm(path, { recursive: true }))
  const meter = stack.use(new StepMeter())
  const controller = defineController({ place, balancer: { replaceAfterMs } })
  const { uses, every } = controller.runBalancer
  const runBalancer = command(uses, {}, (tx) => meter.measure(() => controller.runBalancer(tx, {})), {
    every: every!,
  })
  const store = stack.use(await openStore({ ...controller, runBalancer }, { path, commandTimeoutMs }))
  const { execute } = store
  await execute.alterBalancer({ paused: true })
  const running = [...(await beginCluster(store, brokers))]
  let beats: Promise<unknown> = Promise.resolve()
  const beating = setInterval(() => {
    beats = Promise.all(running.map((broker) => execute.heartbeat(broker)))
  }, 2_000)
  stack.defer(async () => {
    clearInterval(beating)
    await beats
  })
  await createTopics(store, partitions / 10)
  await execute.alterBalancer({ paused: false })
  // The first call may only finish a run that began during the pause.
  for (let runs = 0; runs < 2; runs++) await execute.runBalancer()
  const row = (name: string, value: number, unit: string, limit: number): Row => ({
    row: name,
    value,
    unit,
    peer: 'limit',
    peerValue: limit,
    target: 1,
    promise: 'at most',
  })

  yield row('at rest', await meter.percentDuring(() => sleep(sampleMs)), '% of a core', 1)
  yield row(
    'at rest, 200 ISR changes a second',
    await meter.percentDuring(() => changeIsrs(store)),
    '% of a core',
    1,
  )

  await execute.heartbeat({ ...running.pop()!, wantFence: true })
  const dueMs = performance.now() + replaceAfterMs
  await eventually('a repair', () => store.image.partitions.rows.reassigning > 0, {
    timeoutMs: 120_000,
    maxPauseMs: 20,
  })
  yield row("first repair after the delay's end", performance.now() - dueMs, 'ms', 5_000)
  await sleep(3_000)

  // A new broker, once the lost one is back, makes the planner even replicas and leaders.
  const { endPoints: listeners, features, brokerEpoch } = store.image.brokers.get(brokers)!
  const brokerId = brokers + 1
  const process = { brokerId, incarnationId: 'new', logDirs: ['new'], listeners, features }
  const added = await execute.registerBroker({ ...process, clusterId: store.image.clusterId })
  running.push({ ...running[0]!, brokerId: brokers, brokerEpoch }, { ...running[0]!, brokerId, ...added })
  await sleep(sampleMs)
  yield row('longest step, without garbage collection', meter.longestMs, 'ms', 20)
}

/** Every 100 ms, a follower leaves and joins the ISRs of ten partitions. */
async function changeIsrs({ execute, image }: Store<Controller>): Promise<void> {
  const endMs = performance.now() + sampleMs
  for (const { topicId } of image.topics) {
    if (performance.now() >= endMs) return
    const changes = Array.from(image.partitions.rows.of(topicId), async (partition) => {
      const { leader: brokerId, partitionId: partitionIndex, leaderEpoch, partitionEpoch, isr } = partition
      const { brokerEpoch } = image.brokers.get(brokerId)!
      for (const [turn, ids] of [isr.slice(0, 2), isr].entries()) {
        const newIsrWithEpochs = ids.map((id) => ({ brokerId: id }))
        const change = {
          partitionIndex,
          leaderEpoch,
          partitionEpoch: partitionEpoch + turn,
          newIsrWithEpochs,
        }
        await execute.alterPartition({ brokerId, brokerEpoch, topics: [{ topicId, partitions: [change] }] })
      }
    })
    await Promise.all([...changes, sleep(100)])
  }
}
