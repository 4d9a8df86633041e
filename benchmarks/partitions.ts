/**
 * Thousands of partitions that hold records: their life cycle, and an even load. One controller and three brokers run as processes,
 * beside Apache Kafka up to 10,000 partitions, or beside `--release`. Each figure is one run, and every run reads all records back.
 *
 * `--partitions N` selects one size, `--system quorate|peer` one system and `--only life-cycle|load` one part. `--gigabytes G` scales
 * the load; below the default of 1, the life cycle also ends before the first wipe of the journal.
 */
import { apacheKafka, quorate, type Server } from '../torture/kafka/cluster.ts'
import { prepareKafkaJars } from '../torture/kafka/java.ts'
import { buildPackage, releaseServer } from './kafka/systems.ts'
import { evenLoad, lifeCycle, type Phase, type Subject } from './partitions/measure.ts'
import type { Benchmark, Row } from './table.ts'

const sizes = [1_000, 10_000, 50_000]
const mostOnKafka = 10_000
/** A broker wipes its journal after five minutes, with a checkpoint of every partition. */
const pastWipeSeconds = 360

const largeKafka: Server = {
  ...apacheKafka,
  start: (file) => apacheKafka.start(file).map((argument) => argument.replace(/^-Xmx.*/, '-Xmx3g')),
}

type LifeCycle = Awaited<ReturnType<typeof lifeCycle>>
type Figure<Result> = readonly [row: string, unit: string, of: (result: Result) => number]

const longestPause = (phases: readonly Phase[]): number => Math.max(...phases.map(({ pause }) => pause))
const total = (phases: readonly Phase[], figure: keyof Phase): number =>
  phases.reduce((sum, phase) => sum + phase[figure], 0)

const lifeCycleFigures: readonly Figure<LifeCycle>[] = [
  ['create, and write to each', 's', ({ create }) => create.seconds],
  ['a second record in each', 's', ({ second }) => second.seconds],
  ["a broker's resident memory", 'MiB', ({ mebibytes }) => mebibytes],
  ['controlled shutdown', 's', ({ stop }) => stop.seconds],
  ['restart until in sync', 's', ({ afterStop }) => afterStop.seconds],
  ['kill until the leaders have moved', 's', ({ kill }) => kill.seconds],
  ['restart after the kill', 's', ({ afterKill }) => afterKill.seconds],
  [
    'longest pause, except after the kill',
    's',
    ({ create, second, stop, afterStop, rest }) => longestPause([create, second, stop, afterStop, rest]),
  ],
]

const loadFigures: readonly Figure<Phase[]>[] = [
  ['even load', 's', (rounds) => total(rounds, 'seconds')],
  ['CPU for the even load', 'CPU s', (rounds) => total(rounds, 'cpu')],
  ['longest pause under the even load', 's', longestPause],
]

/** The ratios to Kafka that are promised with 10,000 partitions. */
const kafkaTargets: Readonly<Record<string, number>> = {
  'create, and write to each': 0.2,
  'controlled shutdown': 0.4,
  'restart until in sync': 0.2,
}

/** The values that are promised, by the number of partitions. */
const limits: Readonly<Record<number, Readonly<Record<string, number>>>> = {
  10_000: { 'longest pause under the even load': 3 },
  50_000: {
    'controlled shutdown': 20,
    'longest pause, except after the kill': 5,
    "a broker's resident memory": 876,
  },
}

export const benchmark: Benchmark = async function* ({ gigabytes, size, system, only, release }) {
  const peer = release === undefined ? 'Kafka' : 'the release'
  // A release runs from its sources, which costs time and memory at the start.
  const ours = system === 'peer' ? undefined : release === undefined ? quorate(buildPackage()) : quorate()
  const theirs = system === 'quorate' ? undefined : peerServer(release)
  const load = (subject: Subject): Promise<Phase[]> => evenLoad(subject, 100 * gigabytes)
  const few =
    ours && only !== 'life-cycle' && (await load({ name: 'Quorate', server: ours, partitions: 100 }))

  for (const partitions of size === undefined ? sizes : [size]) {
    const nameOf = (row: string): string => `${partitions.toLocaleString('en')} partitions: ${row}`
    const both = async <Result>(measure: (subject: Subject) => Promise<Result>) => {
      const hasPeer = theirs !== undefined && (release !== undefined || partitions <= mostOnKafka)
      return [
        ours && (await measure({ name: 'Quorate', server: ours, partitions })),
        hasPeer ? await measure({ name: peer, server: theirs, partitions }) : undefined,
      ] as const
    }
    function* rowsOf<Result>(
      figures: readonly Figure<Result>[],
      results: readonly (Result | undefined)[],
    ): Generator<Row> {
      for (const [row, unit, of] of figures) {
        const [value = NaN, peerValue = NaN] = results.map((result) => (result ? of(result) : NaN))
        const own = { row: nameOf(row), unit, value, promise: 'at most' } as const
        const target = ours && peer === 'Kafka' && partitions === mostOnKafka ? kafkaTargets[row] : undefined
        const limit = ours && limits[partitions]?.[row]
        yield { ...own, peer, peerValue, ...(target !== undefined && { target }) }
        if (limit !== undefined) yield { ...own, peer: 'limit', peerValue: limit, target: 1 }
      }
    }

    if (only !== 'load') {
      const waits = (subject: Subject): boolean => gigabytes >= 1 && subject.server !== largeKafka
      yield* rowsOf(lifeCycleFigures, await both((one) => lifeCycle(one, waits(one) ? pastWipeSeconds : 0)))
    }
    if (only === 'life-cycle') continue
    const results = await both(load)
    yield* rowsOf(loadFigures, results)
    if (few && results[0])
      yield {
        row: nameOf('CPU for the even load'),
        unit: 'CPU s',
        value: total(results[0], 'cpu'),
        peer: 'Quorate with 100',
        peerValue: total(few, 'cpu'),
        ...(partitions === 10_000 && { target: 2, promise: 'at most' }),
      }
  }
}

function peerServer(release: string | undefined): Server | undefined {
  if (release !== undefined) return releaseServer(release)
  return prepareKafkaJars() ? largeKafka : undefined
}
