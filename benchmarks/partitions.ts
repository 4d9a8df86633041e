/**
 * Thousands of partitions through their life cycle, a failover, a deletion and an even load. One controller and three brokers run as processes,
 * beside Apache Kafka up to 10,000 partitions, or beside `--release`. Each figure is one run.
 *
 * `--partitions N` selects one size, `--system quorate|peer` one system and `--only PART` one part.
 * `--gigabytes G` scales the load.
 */
import { apacheKafka, quorate, type Server } from '../torture/kafka/cluster.ts'
import { prepareKafkaJars } from '../torture/kafka/java.ts'
import { buildPackage, releaseServer } from './kafka/systems.ts'
import { deletion, failover } from './partitions/bystanders.ts'
import { fileFloor } from './partitions/floor.ts'
import { earlyRestart, evenLoad, lifeCycle, type Phase, type Subject } from './partitions/measure.ts'
import type { Benchmark, Row } from './table.ts'

const sizes = [1_000, 10_000, 50_000]
const mostOnKafka = 10_000
/** More logs get their files only after minutes, when the controller may already have moved the leadership. */
const mostDeleted = 1_000

const largeKafka: Server = {
  ...apacheKafka,
  start: (file) => apacheKafka.start(file).map((argument) => argument.replace(/^-Xmx.*/, '-Xmx3g')),
}

type LifeCycle = Awaited<ReturnType<typeof lifeCycle>>
type Figure<Result> = readonly [row: string, unit: string, of: (result: Result) => number]

const longestPause = (phases: readonly Pick<Phase, 'pause'>[]): number =>
  Math.max(...phases.map(({ pause }) => pause))
const total = (phases: readonly Phase[], figure: keyof Phase): number =>
  phases.reduce((sum, phase) => sum + phase[figure], 0)

const lifeCycleFigures: readonly Figure<LifeCycle>[] = [
  ['create, and write to each', 's', ({ create }) => create.seconds],
  ['a second record in each', 's', ({ second }) => second.seconds],
  ["a broker's resident memory", 'MiB', ({ mebibytes }) => mebibytes],
  [
    'CPU to create, write twice and settle',
    'CPU s',
    ({ create, second, settle }) => total([create, second, settle], 'cpu'),
  ],
  ["a replica's heap and buffers", 'B', ({ replicaBytes }) => replicaBytes],
  ['controlled shutdown', 's', ({ stopped }) => stopped.stopSeconds],
  ['restart until ready', 's', ({ stopped }) => stopped.readySeconds],
  ['restart until in sync', 's', ({ stopped }) => stopped.inSyncSeconds],
  ['kill until the leaders have moved', 's', ({ killed }) => killed.goneSeconds],
  ['restart after the kill', 's', ({ killed }) => killed.inSyncSeconds],
  [
    'longest pause, except after the kill',
    's',
    ({ create, second, settle, stopped, third }) => longestPause([create, second, settle, stopped, third]),
  ],
  ['longest block of an event loop', 's', ({ blockSeconds }) => blockSeconds],
  ['healthy brokers that were fenced', 'times', ({ fencings }) => fencings],
]

const earlyFigures: readonly Figure<LifeCycle['stopped']>[] = [
  ['restart before the files exist, until ready', 's', ({ readySeconds }) => readySeconds],
  ['restart before the files exist, until in sync', 's', ({ inSyncSeconds }) => inSyncSeconds],
  ['longest pause during that restart', 's', ({ pause }) => pause],
]

const failoverFigures: readonly Figure<Awaited<ReturnType<typeof failover>>>[] = [
  ['new leaders until a write to the oldest topic', 's', ({ oldest }) => oldest.sinceLeaders],
  ['new leaders until a write to the newest topic', 's', ({ newest }) => newest.sinceLeaders],
  ['kill until a write to the oldest topic', 's', ({ oldest }) => oldest.sinceKill],
  ['kill until a write to the newest topic', 's', ({ newest }) => newest.sinceKill],
  ['kill until a client has seen every smaller ISR', 's', ({ allIsrs }) => allIsrs],
]

const deletionFigures: readonly Figure<Awaited<ReturnType<typeof deletion>>>[] = [
  ["a new leader's first write, before their deletion", 's', ({ before }) => before],
  ["a new leader's first write, after their deletion", 's', ({ after }) => after],
]

const floorFigures: readonly Figure<Awaited<ReturnType<typeof fileFloor>>>[] = [
  ["floor: store one broker's files", 's', ({ store }) => store.seconds],
  ['floor: CPU to store them', 'CPU s', ({ store }) => store.cpu],
  ['floor: check them for a start', 's', ({ start }) => start.seconds],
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
  200_000: { 'longest pause, except after the kill': 5 },
}

export const benchmark: Benchmark = async function* ({ gigabytes, size, system, only, release }) {
  const peer = release === undefined ? 'Kafka' : 'the release'
  // A release runs from its sources, which costs time and memory at the start.
  const ours = system === 'peer' ? undefined : release === undefined ? quorate(buildPackage()) : quorate()
  const theirs = system === 'quorate' ? undefined : peerServer(release)
  const load = (subject: Subject): Promise<Phase[]> => evenLoad(subject, 100 * gigabytes)
  const runs = (part: string): boolean => only === undefined || only === part
  const few =
    ours && runs('load') && (await load({ name: 'Quorate', server: ours, isQuorate: true, partitions: 100 }))

  for (const partitions of size === undefined ? sizes : [size]) {
    const nameOf = (row: string): string => `${partitions.toLocaleString('en')} partitions: ${row}`
    const both = async <Result>(measure: (subject: Subject) => Promise<Result>) => {
      const hasPeer = theirs !== undefined && (release !== undefined || partitions <= mostOnKafka)
      return [
        ours && (await measure({ name: 'Quorate', server: ours, isQuorate: true, partitions })),
        hasPeer
          ? await measure({ name: peer, server: theirs, isQuorate: release !== undefined, partitions })
          : undefined,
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

    if (runs('life-cycle')) yield* rowsOf(lifeCycleFigures, await both(lifeCycle))
    if (runs('early-restart')) yield* rowsOf(earlyFigures, await both(earlyRestart))
    if (runs('failover')) yield* rowsOf(failoverFigures, await both(failover))
    if (runs('deletion') && partitions <= mostDeleted) yield* rowsOf(deletionFigures, await both(deletion))
    if (runs('floor')) yield* rowsOf(floorFigures, [await fileFloor(partitions)])
    if (!runs('load')) continue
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
