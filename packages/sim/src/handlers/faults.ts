/** What goes wrong with a handler, one fault at a time. The bounds are those of docs/reference/consumers.md. */
import { sleep } from '@quorate/base'
import { check } from '../checks/violation.ts'
import { endProcess, untilAborted } from '../store/handler-faults.ts'
import type { Operator } from './operator.ts'
import type { Task } from './task-model.ts'
import type { Call } from './worker.ts'

/** Milliseconds in which a failing event is a problem on every node. */
const problemMs = 30_000 + 10_000
/** Milliseconds by which a healthy event may be late beside a hung call. */
const maxLateMs = 1_500
/** With the default backoff, ten retries take at least this many milliseconds. */
const minRetriesMs = 81_000
const maxDeaths = 3
const maxParked = 1_000

/** Slow calls return without their effect when their signals abort: for a deployment of the holder, and for a stall. */
export async function returnOnAbort(operator: Operator): Promise<void> {
  const { stage, shared } = operator
  const { plan, monitor, random } = shared
  let running = 0
  let aborted = 0
  let stalling: number | undefined
  operator.begin('returns on abort', [], async ({ host, ids, delivery: { signal } }) => {
    const stalls = ids.includes(stalling ?? 0)
    if (stalls) stalling = undefined
    running += 1
    await (stalls ? untilAborted(signal) : sleep(host.clock, 1_000, signal).catch(() => undefined))
    running -= 1
    aborted += Number(signal.aborted)
    return signal.aborted ? 'return' : 'work'
  })
  operator.write(8)
  await operator.wait(10_000, () => running > 0)
  await stage.run(random.upTo(900))
  const holder = operator.holder!
  holder.host.node.restart()
  await operator.wait(20_000, () => !holder.host.isCurrent)
  await operator.wait(30_000, () => shared.model.open.size === 0)
  check(
    plan.options.drainMs === 0 || aborted === 0,
    'a consumer outlasts its handler',
    () => `${operator.situation}: close() has aborted a call within drainMs`,
  )
  stalling = operator.nextId
  operator.write(3)
  await operator.work(plan.options.stallMs + 4_000)
  monitor.reach.returnsOnAbort += aborted
  await operator.catchUp()
  checkParked(operator, () => false)
}

/** The calls for one event ignore their signals, and hang until the event is parked or for a minute. */
export async function hang(operator: Operator): Promise<void> {
  const { plan, model, monitor, random } = operator.shared
  const { stallMs, leaseMs, retries } = plan.options
  const id = operator.nextId
  const released = Promise.withResolvers<'work'>()
  /** When each process has begun its last call for the event alone, or in a batch. */
  const begun = new Map<object, number>()
  /** The events that may be late. */
  const slow = new Set([id])
  /** The true time of the stall that the next healthy call waits for. */
  let stallsAtMs: number | undefined
  const outlastStall = async ({ host, ids, delivery: { signal } }: Call): Promise<'work'> => {
    if (stallsAtMs === undefined) return 'work'
    const waitMs = stallsAtMs + 100 - monitor.nowMs
    stallsAtMs = undefined
    for (const each of ids) slow.add(each)
    await sleep(host.clock, Math.max(0, waitMs))
    monitor.check(() =>
      check(
        !signal.aborted,
        'a failure belongs to its call',
        () => `${operator.situation}: its stall has aborted another call`,
      ),
    )
    return 'work'
  }
  operator.begin('a hung call', ['STORE_CONSUMER_STALLED', ...fullOf(operator)], async (call) => {
    const { host, ids } = call
    if (!ids.includes(id)) return outlastStall(call)
    const sinceMs = monitor.nowMs - (begun.get(host) ?? -Infinity)
    monitor.check(() =>
      check(
        sinceMs >= (retries - 1) * stallMs,
        'a failure belongs to its call',
        () => `${operator.situation}: node ${host.node.id} repeats a call after ${sinceMs} ms`,
      ),
    )
    begun.set(host, monitor.nowMs)
    for (const each of ids) slow.add(each)
    monitor.reach.callsHung += 1
    return released.promise
  })
  const { holder } = model.state.row
  operator.write(random.pick([1, 3]))
  if (plan.concurrency > 1) {
    await operator.wait(leaseMs, () => begun.size > 0)
    await operator.stage.run(500)
    stallsAtMs = Math.min(...begun.values()) + stallMs
    operator.write(1)
  }
  // A call keeps its place until it stalls.
  const allowedMs = maxLateMs + (plan.concurrency === 1 ? stallMs : 0)
  const isGivenUp = (): boolean => model.state.parked.length + model.state.problems.length > 0
  const checkOthers = (): boolean => {
    if (!plan.isScheduled || isGivenUp()) return isGivenUp()
    const late = model
      .owed((task) => slow.has(task.id))
      .find(({ dueMs }) => monitor.nowMs - dueMs > allowedMs)
    check(
      late === undefined,
      'a failure belongs to its call',
      () => `${operator.situation}: the event at ${late?.offset} is late`,
    )
    check(
      model.state.row.holder === holder,
      'a failure belongs to its call',
      () => `${operator.situation}: the holder has lost the name`,
    )
    return false
  }
  await operator.work(stallMs + problemMs + leaseMs, checkOthers)
  operator.expectProblem('STORE_CONSUMER_STALLED')
  if (random.chance(0.4)) {
    // A batch uses up retries of its own first. In order, each process counts for itself.
    const hasGivenUp = await operator.work(2 * (retries + 3) * (stallMs + 2 * leaseMs), checkOthers)
    check(
      hasGivenUp,
      'a consumer outlasts its handler',
      () => `${operator.situation}: the stalls use up no retries`,
    )
  }
  // Otherwise the calls never return, as when the event is parked and replayed beside them.
  if (!isGivenUp() || random.chance(0.5)) released.resolve('work')
  await operator.catchUp()
  checkParked(operator, (task) => task.id === id)
}

/** One event ends every process that handles it, and a supervisor starts another. */
export async function die(operator: Operator): Promise<void> {
  const { shared } = operator
  const { plan, model, random } = shared
  const id = operator.nextId + random.upTo(6)
  let deaths = 0
  const explained = [
    'STORE_CONSUMER_STALLED',
    'STORE_NO_LEADER',
    'STORE_VOTER_AWAY',
    ...fullOf(operator),
  ] as const
  operator.begin('a deadly event', explained, async ({ host, ids }) => {
    await sleep(host.clock, random.upTo(50))
    if (!ids.includes(id)) return 'work'
    deaths += 1
    return endProcess(host, shared, random.between(200, 3_000))
  })
  operator.write(8)
  const isGivenUp = (): boolean => model.state.parked.length + model.state.problems.length > 0
  await operator.work(maxDeaths * 5 * plan.options.leaseMs, () => isGivenUp() || deaths > maxDeaths)
  check(
    isGivenUp() && deaths === maxDeaths,
    'a deadly event ends three processes',
    () =>
      `${operator.situation}: ${deaths} have ended, and the event is ${isGivenUp() ? 'given up' : 'still delivered'}`,
  )
  const { failure } = await operator.list()
  check(
    failure?.code === 'STORE_CONSUMER_DIED' && model.open.get(failure.offset)?.id === id,
    'stalled work is reported',
    () => `${operator.situation}: the listed failure is ${JSON.stringify(failure)}`,
  )
  await operator.catchUp()
  checkParked(operator, (task) => task.id === id)
}

/** Every call fails for two to four minutes. In some runs, the holder is replaced meanwhile. */
export async function failTogether(operator: Operator): Promise<void> {
  const { shared } = operator
  const { plan, model, monitor, random } = shared
  operator.begin('an outage', ['STORE_CONSUMER_STALLED', ...fullOf(operator)], async ({ host }) => {
    await sleep(host.clock, random.upTo(200))
    throw new Error('the service is away')
  })
  const startMs = monitor.nowMs
  operator.write(random.pick([8, 30]))
  await operator.work(problemMs + 4_000)
  operator.expectProblem('STORE_CONSUMER_STALLED')
  const { host } = operator.holder!
  const replacement = random.pick(['none', 'none', 'restart', 'kill'] as const)
  if (replacement === 'restart') host.node.restart()
  if (replacement === 'kill') void endProcess(host, shared, 1_000)
  await operator.work(random.between(80_000, 200_000), () => model.state.problems.length > 0)
  const isFull = model.owed().length > (plan.options.maxPending ?? Infinity) + 4
  if (isFull && model.state.problems.length === 0)
    operator.expectProblem('STORE_CONSUMER_FULL', [operator.holder!])
  const allowed = Math.floor((monitor.nowMs - startMs) / minRetriesMs) + 1
  await operator.catchUp()
  const { length } = model.state.parked
  check(
    length <= allowed,
    'no healthy event is parked',
    () => `${operator.situation}: ${length} events are parked, and one at a time would be ${allowed}`,
  )
  monitor.reach.handlerOutages += 1
}

/** Without retries, a failing handler parks events up to the limit. The consumer then ends in every process, until it is started again. */
export async function overflow(operator: Operator): Promise<void> {
  const { model, monitor, plan } = operator.shared
  operator.begin('too many parked events', ['STORE_CONSUMER_STALLED', 'STORE_CONSUMER_FULL'], () =>
    Promise.reject(new Error('the service is away')),
  )
  operator.write(maxParked + 5)
  const hasEnded = await operator.wait(120_000, () => operator.running.every((worker) => worker.hasEnded))
  const { length } = model.state.parked
  check(
    hasEnded && length === maxParked,
    'a consumer outlasts its handler',
    () => `${operator.situation}: ${length} are parked, and it has ${hasEnded ? '' : 'not '}ended`,
  )
  await operator.wait(plan.options.leaseMs)
  operator.expectProblem('STORE_CONSUMER_FULL')
  monitor.reach.parkedLimitsReached += 1
  operator.running[0]!.consume()
  await operator.catchUp()
}

function fullOf({ shared }: Operator): 'STORE_CONSUMER_FULL'[] {
  return shared.plan.options.maxPending === undefined ? [] : ['STORE_CONSUMER_FULL']
}

function checkParked({ shared: { model }, situation }: Operator, isToBlame: (task: Task) => boolean): void {
  for (const offset of model.state.parked) {
    const task = model.all.get(offset)!
    check(
      isToBlame(task),
      'no healthy event is parked',
      () => `${situation}: the event at ${offset} is parked`,
    )
  }
}
