import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { openStore, type Store } from '@quorate/store'
import { type Cost, costOf } from '../store/processor.ts'
import { median } from '../table.ts'
import type { Row } from '../table.ts'
import { beginCluster, commandTimeoutMs, controller, createTopics, type LetIn } from './cluster.ts'
import { atMost } from './image.ts'

const topics = 100_000
const brokers = 30

/** A controller at work with a million partitions, its log on disk and fsync on: what it does, and how long nothing else can be done. */
export async function* runningRows(runs: number): AsyncIterable<Row> {
  // On the disk that the repository is on: the system's temporary directory may be memory.
  const path = await mkdtemp(join(import.meta.dirname, '..', 'node_modules', '.metadata-'))
  try {
    const store = await openStore(controller, { path, commandTimeoutMs })
    const letIn = await beginCluster(store, brokers)
    await createTopics(store, topics)
    yield* operationRows(store, runs)
    yield* failureRows(store, letIn.slice(0, runs))
    yield* costRows('make a snapshot', [await costOf(() => store.snapshot())])
    await store.close()

    const [startsMs, costs]: [number[], Cost[]] = [[], []]
    for (let run = 0; run < runs; run += 1) {
      const startMs = performance.now()
      let started: Store<typeof controller> | undefined
      costs.push(await costOf(async () => (started = await openStore(controller, { path }))))
      startsMs.push(performance.now() - startMs)
      await started!.close()
    }
    yield { row: 'start', value: median(startsMs) / 1_000, unit: 's', ...atMost(3) }
    yield* costRows('start', costs)
  } finally {
    await rm(path, { recursive: true })
  }
}

function* costRows(row: string, costs: readonly Cost[]): Generator<Row> {
  const processorMs = median(costs.map((cost) => cost.processorMs))
  yield { row: `${row}, work`, value: processorMs / 1_000, unit: 's', ...atMost(1.5) }
  yield heldRow(row, costs)
}

function heldRow(row: string, costs: readonly Cost[]): Row {
  const heldMs = median(costs.map((cost) => cost.heldMs))
  return { row: `${row}, longest event-loop pause`, value: heldMs, unit: 'ms', ...atMost(20) }
}

/** The largest requests there are. */
async function* operationRows({ execute }: Store<typeof controller>, runs: number): AsyncIterable<Row> {
  const large = [{ name: 'large', numPartitions: 10_000, replicationFactor: 3 }]
  const names = Array.from({ length: 1_000 }, (_, i) => ({ name: `many-${i}` }))
  const many = names.map((name) => ({ ...name, numPartitions: 10, replicationFactor: 3 }))
  const costs = new Map<string, Cost[]>()
  const measure = async (row: string, task: () => Promise<unknown>): Promise<void> => {
    costs.set(row, [...(costs.get(row) ?? []), await costOf(task)])
  }
  for (let run = 0; run < runs; run += 1) {
    await measure('create a topic of 10,000 partitions', () => execute.createTopics({ topics: large }))
    await measure('add 10,000 partitions to it', () =>
      execute.createPartitions({ topics: [{ name: 'large', count: 20_000 }] }),
    )
    await measure('delete it', () => execute.deleteTopics({ topics: [{ name: 'large' }] }))
    await measure('create 1,000 topics of ten', () => execute.createTopics({ topics: many }))
    await measure('delete them', () => execute.deleteTopics({ topics: names }))
  }
  for (const [row, each] of costs) yield heldRow(row, each)
}

/** Brokers fail one after the other, each with a tenth of all replicas. */
async function* failureRows(store: Store<typeof controller>, failing: readonly LetIn[]): AsyncIterable<Row> {
  let changed = 0
  await using following = store.follow([
    {
      name: 'counter',
      read({ rows, reset }) {
        if (!reset) for (const _ of rows.partitions) changed += 1
      },
    },
  ])
  await following.reached(store.offset)
  const [tookMs, costs]: [number[], Cost[]] = [[], []]
  for (const broker of failing) {
    const startMs = performance.now()
    const fail = async (): Promise<void> => {
      await store.execute.heartbeat({ ...broker, wantFence: true })
      await following.reached(store.offset)
    }
    costs.push(await costOf(fail))
    tookMs.push(performance.now() - startMs)
  }
  if (changed < failing.length * 50_000) throw new Error(`only ${changed} partitions have changed`)
  const row = 'a broker with 100,000 replicas fails'
  yield {
    row: `${row}: until the image is published`,
    value: median(tookMs) / 1_000,
    unit: 's',
    ...atMost(1),
  }
  yield heldRow(row, costs)
}
