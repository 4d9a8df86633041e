import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { processorSeconds } from '../store/processor.ts'
import { median } from '../table.ts'
import type { Row } from '../table.ts'
import { measureKafkaImage } from './kafka-image.ts'
import { batchesOf, changesIn, engine, metadataLog, partitionsEach } from './log.ts'

type State = typeof engine.empty

const topics = 100_000
const partitions = topics * partitionsEach

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc') as () => void

/** The image alone, by processor time with that of the garbage collector; beside Apache Kafka's, if there is Java. */
export async function* imageRows(runs: number): AsyncIterable<Row> {
  const kafka = await measureKafkaImage(topics)
  const beside = (row: Omit<Row, 'peer' | 'peerValue'>, peerValue: number | undefined): Row[] =>
    peerValue === undefined ? [] : [{ ...row, peer: "Kafka's image", peerValue }]

  const { log, ids } = metadataLog(topics)
  const before = usedBytes()
  const full = fold(engine.empty, log)
  const memory = { row: 'memory of a partition', value: (usedBytes() - before) / partitions, unit: 'bytes' }
  yield { ...memory, ...atMost(60) }
  yield* beside(memory, kafka?.bytes)

  const seconds = processorSeconds(runs, () => fold(engine.empty, log))
  const built = { row: 'built from the log', value: full.offset / seconds, unit: 'records/s' }
  yield { ...built, ...atLeast(800_000) }
  yield* beside(built, kafka?.recordsPerSecond)

  const count = 300_000
  const changes = [...batchesOf(changesIn(ids, count))]
  const changed = count / processorSeconds(runs, () => fold(full, changes))
  yield { row: 'changed at random', value: changed, unit: 'records/s', ...atLeast(300_000) }

  for (const some of [100, 10_000, topics]) {
    const known = ids.slice(0, some)
    const state = some === topics ? full : fold(engine.empty, metadataLog(some).log)
    const { p50Us, p99Us } = oneChange(state, some === topics ? ids : known, runs)
    const row = `one change at ${(some * partitionsEach).toLocaleString('en')} partitions`
    yield { row: `${row}, p50`, value: p50Us, unit: 'us', ...atMost(5) }
    yield { row: `${row}, p99`, value: p99Us, unit: 'us', ...atMost(15) }
    if (some < topics) continue
    yield* beside({ row: `${row}, p50`, value: p50Us, unit: 'us' }, kafka?.p50Us)
    yield* beside({ row: `${row}, p99`, value: p99Us, unit: 'us' }, kafka?.p99Us)
  }

  const pieces = [...engine.snapshot(full)]
  const written = {
    row: 'snapshot',
    value: processorSeconds(runs, () => [...engine.snapshot(full)]),
    unit: 's',
  }
  yield { ...written, ...atMost(1.5) }
  yield* beside({ ...written, row: 'snapshot (Kafka: records only, not encoded)' }, kafka?.snapshotSeconds)
  const loaded = processorSeconds(runs, () => {
    const loader = engine.loader()
    for (const piece of pieces) loader.add(piece)
    loader.finish()
  })
  yield { row: 'load', value: loaded, unit: 's', ...atMost(1.5) }
  const hashed = processorSeconds(runs, () => full.hash)
  yield { row: 'state hash, maintained incrementally', value: hashed, unit: 's', ...atMost(1) }
}

/** What the issue of a row promises. */
export const atMost = (peerValue: number) =>
  ({ peer: 'goal', peerValue, target: 1, promise: 'at most' }) as const
export const atLeast = (peerValue: number) => ({ peer: 'goal', peerValue, target: 1 }) as const

function fold(from: State, log: readonly Uint8Array[]): State {
  return log.reduce((state, records) => engine.fold(state, records, { now: 0 }), from)
}

/** Changes that come one by one, each with its own image. */
function oneChange(
  start: State,
  ids: readonly string[],
  runs: number,
): { readonly p50Us: number; readonly p99Us: number } {
  const changes = [...batchesOf(changesIn(ids, 20_000), 1)]
  const [middle, slow]: [number[], number[]] = [[], []]
  for (let run = 0; run <= runs; run += 1) {
    let state = start
    const tookUs = changes.map((records) => {
      const startMs = performance.now()
      state = engine.fold(state, records, { now: 0 })
      return (performance.now() - startMs) * 1_000
    })
    tookUs.sort((a, b) => a - b)
    // The first run has V8 compile what is called.
    if (run === 0) continue
    middle.push(tookUs[Math.floor(tookUs.length / 2)]!)
    slow.push(tookUs[Math.floor(tookUs.length * 0.99)]!)
  }
  return { p50Us: median(middle), p99Us: median(slow) }
}

function usedBytes(): number {
  collectGarbage()
  const { heapUsed, external } = process.memoryUsage()
  return heapUsed + external
}
