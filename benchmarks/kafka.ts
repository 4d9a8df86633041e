/**
 * Quorate's built package and Apache Kafka under Kafka's own performance tools. Both clusters of three combined nodes stay up, from
 * the same `server.properties`, and get the same records in turn. Each figure is the median of three measurements after a warm-up;
 * the start is the median of `--runs`, at most 3.
 *
 * `--gigabytes G` scales all sizes and warm-ups. Below the default of 1, Kafka's JVMs are still cold and the ratios favour Quorate.
 * `--growth` instead measures one broker with G and with 10 G on its disk. `--release PATH`
 * compares with an earlier release instead of Kafka, both from their sources. With it, `--only BYTES` runs only the four shapes with
 * that record size. The benchmark "headline" measures the latency.
 */
import { apacheKafka, quorate, type Server } from '../torture/kafka/cluster.ts'
import { prepareKafkaJars } from '../torture/kafka/java.ts'
import { growth, nameOf, type Shape, type Speeds, startup, throughput } from './kafka/measure.ts'
import { buildPackage, inMemory, releaseServer, type System, withCluster } from './kafka/systems.ts'
import { PerformanceTools } from './kafka/tools.ts'
import { type Benchmark, median, paired, type Row } from './table.ts'

const peer = 'Kafka'

/** Sized so that each takes a few seconds. */
const workloads = [
  { replicas: 1, partitions: 1, megabytes: 80 },
  { replicas: 1, partitions: 100, megabytes: 160 },
  { replicas: 3, partitions: 1, megabytes: 40 },
  { replicas: 3, partitions: 100, megabytes: 80 },
]

const measurements = 3

/** Three JVMs on two cores need minutes to compile Kafka's hot code. Kafka runs first, so it also warms the client. */
const warmUpSeconds = { kafka: 150, onDisk: 45, inMemory: 20 }

export const benchmark: Benchmark = async function* ({ runs, gigabytes, part, release, only }) {
  const hasKafka = prepareKafkaJars()
  if (release !== undefined) return yield* hasKafka ? releaseRows(release, gigabytes, only) : []
  const program = buildPackage()
  if (part !== undefined && !hasKafka) return
  if (part !== undefined) return yield* growthRows(program, gigabytes)
  const starts = Math.min(runs, 3)
  const ours = await medianStartup(quorate(program), starts)
  const theirs = await medianStartup(apacheKafka, hasKafka ? starts : 0)
  const small = { peer, target: 0.4, promise: 'at most' } as const
  yield { row: 'start to first acknowledgement', unit: 'ms', value: ours.ms, peerValue: theirs.ms, ...small }
  yield { row: 'idle memory', unit: 'MB', value: ours.megabytes, peerValue: theirs.megabytes, ...small }
  if (hasKafka) yield* compare(program, gigabytes)
}

async function* growthRows(program: string, gigabytes: number): AsyncGenerator<Row> {
  await using tools = new PerformanceTools()
  const [before, after] = await growth(tools, quorate(program), gigabytes)
  const [size, smaller] = [`${10 * gigabytes} GB on disk`, `Quorate with ${gigabytes} GB`]
  for (const [row, unit, figure] of [
    [`memory without mapped files with ${size}`, 'MB', 'megabytes'],
    [`start after SIGKILL with ${size}`, 'ms', 'restartMs'],
  ] as const)
    yield { row, unit, value: after![figure], peer: smaller, peerValue: before![figure] }
}

async function* releaseRows(release: string, scale: number, only: string | undefined): AsyncGenerator<Row> {
  await using tools = new PerformanceTools()
  const servers = [quorate(), releaseServer(release)] as const
  const rows: Row[] = []
  const add = (row: string, unit: string, [ours, theirs]: readonly number[][]): void =>
    void rows.push({
      row,
      unit,
      peer: 'the release',
      ...paired(ours!.map((value, run) => [value, theirs![run]!])),
    })
  const isSelected = ({ bytes }: Shape): boolean => only === undefined || bytes === Number(only)
  await withCluster(servers[0], 3, (ours) =>
    withCluster(servers[1], 3, async (theirs) => {
      const clusters = [ours, theirs]
      for (const cluster of clusters) cluster.start()
      for (const cluster of clusters) await cluster.settled()
      for (const shape of shapesOf(scale / 4).filter(isSelected))
        for (const cluster of clusters) await throughput(tools, cluster, shape)
      for (const shape of shapesOf(scale).filter(isSelected)) {
        const results = await alternate(clusters.map((cluster) => () => throughput(tools, cluster, shape)))
        const of = (figure: keyof Speeds): number[][] =>
          results.map((all) => all.map((speeds) => speeds[figure]))
        add(`produce; ${nameOf(shape)}`, 'MB/s', of('produce'))
        add(`fetch; ${nameOf(shape)}`, 'MB/s', of('fetch'))
        add(`CPU to produce; ${nameOf(shape)}`, 'CPU s/GB', of('produceCpu'))
        add(`CPU to fetch; ${nameOf(shape)}`, 'CPU s/GB', of('fetchCpu'))
      }
    }),
  )
  if (only !== undefined) return yield* rows
  const restarts: number[][] = []
  for (const server of servers) restarts.push([(await growth(tools, server, scale / 10))[1]!.restartMs])
  add(`start after SIGKILL with ${scale} GB on disk`, 'ms', restarts)
  yield* rows
}

async function medianStartup(server: Server, runs: number): ReturnType<typeof startup> {
  const results = []
  for (let run = 0; run < runs; run++) results.push(await startup(server))
  return { ms: median(results.map(({ ms }) => ms)), megabytes: median(results.map((one) => one.megabytes)) }
}

/** Measures the systems in turn, so that a change in the machine's speed meets all of them. @returns the results of each */
async function alternate<Result>(turns: readonly (() => Promise<Result>)[]): Promise<Result[][]> {
  const results = turns.map((): Result[] => [])
  for (let round = 0; round < measurements; round++)
    for (const [index, turn] of turns.entries()) results[index]!.push(await turn())
  return results
}

function medianSpeeds(all: readonly Speeds[]): Speeds {
  const of = (figure: keyof Speeds): number => median(all.map((speeds) => speeds[figure]))
  return {
    produce: of('produce'),
    produceCpu: of('produceCpu'),
    fetch: of('fetch'),
    fetchCpu: of('fetchCpu'),
    compilerShare: of('compilerShare'),
  }
}

async function* compare(program: string, scale: number): AsyncGenerator<Row> {
  await using tools = new PerformanceTools()
  const measure = async (name: string, system: System, shape: Shape): Promise<Speeds> => {
    const speeds = await throughput(tools, system, shape)
    process.stderr.write(`${name}; ${nameOf(shape)}: ${describe(speeds)}\n`)
    return speeds
  }
  const warmUp = async (name: string, system: System, seconds: number): Promise<void> => {
    const shapes = shapesOf(scale / 2)
    const endMs = performance.now() + seconds * scale * 1_000
    for (let turn = 0; performance.now() < endMs; turn++)
      await measure(`${name}, warming up`, system, shapes[turn % shapes.length]!)
  }
  const [kafka, disk, memory, flushing]: [Speeds[], Speeds[], Speeds[], Speeds[]] = [[], [], [], []]
  await withCluster(apacheKafka, 3, (theirs) =>
    withCluster(quorate(program), 3, async (ours) => {
      for (const cluster of [theirs, ours]) cluster.start()
      for (const cluster of [theirs, ours]) await cluster.settled()
      await using dev = await inMemory(program, 3)
      await warmUp(peer, theirs, warmUpSeconds.kafka)
      await warmUp('Quorate', ours, warmUpSeconds.onDisk)
      await warmUp('Quorate in memory', dev, warmUpSeconds.inMemory)
      for (const [index, shape] of shapesOf(scale).entries()) {
        const results = await alternate([
          () => measure(peer, theirs, shape),
          () => measure('Quorate', ours, shape),
          () => measure('Quorate in memory', dev, shape),
          () => measure(`${peer}, flush.messages=1`, theirs, shapesOf(scale / 4, true)[index]!),
        ])
        for (const [at, list] of [kafka, disk, memory, flushing].entries())
          list.push(medianSpeeds(results[at]!))
      }
    }),
  )

  function* rowsOf(
    what: string,
    figure: keyof Speeds,
    ours: Speeds[],
    more: Partial<Row>,
    theirs = kafka,
  ): Generator<Row> {
    for (const [index, shape] of shapesOf(scale).entries()) {
      const values = { value: ours[index]![figure], peerValue: theirs[index]![figure] }
      yield { row: `${what}; ${nameOf(shape)}`, unit: 'MB/s', peer, ...values, ...more }
    }
  }
  const flushed = { peer: 'Kafka, flush.messages=1', target: 1 }
  const cpu = { unit: 'CPU s/GB', promise: 'at most' } as const
  yield* rowsOf('produce, on disk', 'produce', disk, flushed, flushing)
  yield* rowsOf('produce, on disk', 'produce', disk, { peer: 'Kafka, unsynced', target: 0.7 })
  yield* rowsOf('produce, in memory', 'produce', memory, { target: 0.8 })
  yield* rowsOf('fetch, on disk', 'fetch', disk, { target: 0.8 })
  yield* rowsOf('fetch, in memory', 'fetch', memory, { target: 0.8 })
  yield* rowsOf('CPU to produce, on disk', 'produceCpu', disk, { ...cpu, target: 1.2 })
  yield* rowsOf('CPU to fetch, on disk', 'fetchCpu', disk, { ...cpu, target: 4 })
}

function shapesOf(scale: number, flushes = false): Shape[] {
  return [100, 1_024].flatMap((bytes) =>
    workloads.map(({ megabytes, replicas, partitions }) => {
      const records = Math.ceil((megabytes * 1e6 * scale) / bytes)
      return { bytes, replicas, partitions, records, flushes }
    }),
  )
}

function describe({ produce, produceCpu, fetch, fetchCpu, compilerShare }: Speeds): string {
  const parts = [`produce ${produce.toFixed(1)} MB/s, ${produceCpu.toFixed(1)} CPU s/GB`]
  if (!Number.isNaN(fetch)) parts.push(`fetch ${fetch.toFixed(1)} MB/s, ${fetchCpu.toFixed(1)} CPU s/GB`)
  if (compilerShare > 0)
    parts.push(`${Math.round(100 * compilerShare)} % of the CPU time went to the JIT compiler`)
  return parts.join('; ')
}
