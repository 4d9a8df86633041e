/**
 * A fleet of 1,000 members as clients with 100,000 units, beside one with a tenth of both. The two run at the same time and take
 * turns, so that changes in the machine's speed affect both. docs/performance/fleet.md has the method.
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { memberName, sessionTimeoutMs } from './fleet/definition.ts'
import { type Cost, RunningFleet } from './fleet/running-fleet.ts'
import { type Benchmark, median, type Row } from './table.ts'

const largeSize = { members: 1_000, units: 100_000 }
const smallSize = { members: 100, units: 10_000 }
const heartbeatMs = sessionTimeoutMs / 5
/** Longer than a session, and the time for which a node holds an idle poll for changes. */
const longIdleMs = 12_000
/** Until V8 has compiled what a move calls. */
const warmUpMs = 8_000
const losses = 3

/** The cost of an action, and of an idle period next to it. */
interface Sample {
  readonly busy: Cost
  readonly idle: Cost
}

type Quantity = 'cpuMs' | 'sentBytes'

export const benchmark: Benchmark = async function* ({ runs, seconds }) {
  // On the disk that the repository is on: the system's temporary directory may be memory. It is kept after a failure.
  const directory = await mkdtemp(join(import.meta.dirname, 'node_modules', '.fleet-'))
  // Every window has the same number of heartbeats of each member.
  yield* measure(directory, runs, Math.ceil((seconds * 1_000) / heartbeatMs) * heartbeatMs)
  await rm(directory, { recursive: true })
}

async function* measure(directory: string, runs: number, windowMs: number): AsyncGenerator<Row> {
  await using small = await RunningFleet.start(join(directory, 'small'), smallSize)
  await using large = await RunningFleet.start(join(directory, 'large'), largeSize)
  const both = <Result>(action: (fleet: RunningFleet) => Promise<Result>): Promise<Both<Result>> =>
    Promise.all([action(large), action(small)])
  const inTurn = async <Result>(action: (fleet: RunningFleet) => Promise<Result>): Promise<Both<Result>> => {
    const ofSmall = await action(small)
    return [await action(large), ofSmall]
  }
  const idle = (fleet: RunningFleet, ms: number): Promise<Cost> => fleet.measure(() => delay(ms, 0))
  /** One fleet is idle while the other works. */
  const sample = async (operation: 'move' | 'add', rounds: number): Promise<Both<Sample[]>> => {
    const busy = (fleet: RunningFleet) => fleet.measure(() => fleet.members.call(operation, windowMs))
    const samples: Both<Sample[]> = [[], []]
    for (let round = 0; round < rounds; round += 1) {
      const [largeBusy, smallIdle] = await Promise.all([busy(large), idle(small, windowMs)])
      const [largeIdle, smallBusy] = await Promise.all([idle(large, windowMs), busy(small)])
      samples[0].push({ busy: largeBusy, idle: largeIdle })
      samples[1].push({ busy: smallBusy, idle: smallIdle })
    }
    return samples
  }

  for (const [operation, row] of [
    ['join', 'join all members'],
    ['place', 'add and place all units'],
  ] as const) {
    const costs = await inTurn((fleet) => fleet.measure(() => fleet.members.call(operation)))
    yield compare(row, 's', costs, ({ ms }) => ms / 1_000)
    yield compare(`${row}, leader's CPU`, 's', costs, ({ cpuMs }) => cpuMs / 1_000)
  }

  await both((fleet) => fleet.members.call('move', warmUpMs))
  const idles = await both((fleet) => idle(fleet, longIdleMs))
  yield none(`idle for ${longIdleMs / 1_000} s, written`, 'records', idles[0].records + idles[1].records)
  yield compare("idle, leader's share of a processor", '%', idles, ({ cpuMs, ms }) => (100 * cpuMs) / ms)
  yield compare('idle, sent by the leader', 'B/s', idles, ({ sentBytes, ms }) => (1_000 * sentBytes) / ms)

  const moves = await sample('move', runs)
  const atMostTwice = { target: 2, promise: 'at most' } as const
  yield { ...compare("one move, leader's CPU", 'ms', moves, net('cpuMs')), ...atMostTwice }
  yield { ...compare('one move, sent by the leader', 'B', moves, net('sentBytes')), ...atMostTwice }
  yield compare("one move, leader's CPU with the idle cost", 'ms', moves, gross('cpuMs'))
  yield compare('one move, sent with the idle cost', 'B', moves, gross('sentBytes'))
  yield compare('one move, until the unit runs', 'ms', moves, gross('ms'))
  const additions = await sample('add', Math.min(runs, 3))
  yield compare("placing one new unit, leader's CPU", 'ms', additions, net('cpuMs'))

  // One after the other: a member that is about to be lost would get some of the units.
  const lost: Both<Awaited<ReturnType<RunningFleet['lose']>>>[] = []
  for (let index = 0; index < losses; index += 1)
    lost.push(await both((fleet) => fleet.lose(memberName(index))))
  const longest = (time: 'afterEndMs' | 'afterLossMs'): Both<number> => [
    Math.max(...lost.map(([ofLarge]) => ofLarge[time])),
    Math.max(...lost.map(([, ofSmall]) => ofSmall[time])),
  ]
  const reassigned = compare(
    "a lost member's units run, after its session ends",
    'ms',
    longest('afterEndMs'),
    Number,
  )
  yield reassigned
  yield { ...reassigned, peer: 'limit', peerValue: 1_000, target: 1, promise: 'at most' }
  yield compare("a lost member's units run, after the loss", 'ms', longest('afterLossMs'), Number)
  const disturbed = await both((fleet) => fleet.members.call('disturbedCalls'))
  yield none('calls of work that were fenced or overlapped', 'calls', disturbed[0] + disturbed[1])
}

/** Of the large fleet, and of the small one. */
type Both<Value> = readonly [Value, Value]

function compare<Value>(row: string, unit: string, both: Both<Value>, figure: (value: Value) => number): Row {
  return { row, value: figure(both[0]), unit, peer: 'a tenth of the size', peerValue: figure(both[1]) }
}

function none(row: string, unit: string, value: number): Row {
  return { row, value, unit, peer: 'none allowed', peerValue: 1, target: 0, promise: 'at most' }
}

/** The median cost of one action, without what an idle fleet costs in the same time. */
function net(quantity: Quantity): (samples: readonly Sample[]) => number {
  return (samples) =>
    median(
      samples.map(({ busy, idle }) => (busy[quantity] - (idle[quantity] * busy.ms) / idle.ms) / busy.count),
    )
}

function gross(quantity: Quantity | 'ms'): (samples: readonly Sample[]) => number {
  return (samples) => median(samples.map(({ busy }) => busy[quantity] / busy.count))
}
