import { errorCode, type Logger, silentLogger } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import type { NodeId } from '@quorate/raft'
import { type Rule, Violation } from '../checks/violation.ts'
import { messageFaults } from '../faults/message-faults.ts'
import { SimulatedNetwork } from '../machine/network.ts'
import { NodeClock } from '../machine/node-clock.ts'
import { VirtualTime } from '../machine/virtual-time.ts'
import { noReach } from '../reach.ts'
import type { ScenarioReport } from '../scenario/scenario.ts'
import { Trace, type TraceKind } from '../trace.ts'

export const clusterId = 'simulated'

/** What the processes of one run share. All timeouts are the defaults. */
export class Site {
  readonly time = new VirtualTime()
  readonly reach = noReach()
  readonly random: SeededRandom
  readonly events: Trace
  readonly network: SimulatedNetwork
  /** The addresses at which a voter runs once the faults have healed. */
  voterIds: readonly NodeId[] = [1, 2, 3]
  #violation: Violation | undefined

  constructor(seed: number, print: ((line: string) => void) | undefined) {
    const { time, reach } = this
    const random = (this.random = seededRandom(seed))
    const faults = messageFaults({ minDelayMs: 0.2, maxDelayMs: random.pick([1, 5, 15]) })
    this.events = new Trace(print)
    this.network = new SimulatedNetwork({ time, random, reach, faults, onLost() {} })
  }

  /** The ports of a new process. @param onWarning - gets the code of each warning */
  portsOf(id: NodeId, onWarning: (code: string | undefined) => void = () => undefined) {
    const warn = (fields: object, message: string): void => {
      const { code, err } = fields as { readonly code?: string; readonly err?: unknown }
      this.trace(id, 'fail', `${code ?? message} ${errorCode(err) ?? ''}`)
      onWarning(code)
    }
    const logger: Logger = { ...silentLogger, warn, error: warn }
    return { clock: new NodeClock(this.time, { rate: 1, wallOffsetMs: 0 }), logger, random: this.random }
  }

  trace(node: NodeId, kind: TraceKind, detail = ''): void {
    this.events.add(this.time.nowMs, node, kind, -1, -1, -1, detail)
  }

  /** Like `check`, inside a process. The violation ends the run after the current event. */
  expect(condition: boolean, rule: Rule, what: () => string): void {
    if (!condition) this.#violation ??= new Violation(rule, what())
  }

  /** Reports an error that no fault explains. */
  fail(id: NodeId, error: unknown): void {
    const what = `process ${id}: ${errorCode(error)}: ${String(error)}`
    this.#violation ??= new Violation('a process fails only by a fault', what, { cause: error })
  }

  /** Runs for `durationMs`, or until `done` holds. @returns whether it held @throws Violation */
  run(durationMs: number, done?: () => boolean): Promise<boolean> {
    const afterEvent = (): void => {
      if (this.#violation !== undefined) throw this.#violation
    }
    return this.time.run(durationMs, afterEvent, done)
  }

  /** Runs until an operator's `work` has ended. @throws Violation if it fails, or takes a minute */
  async finish<Result>(what: string, work: Promise<Result>): Promise<Result> {
    let isDone = false
    work.then(
      () => (isDone = true),
      (error: unknown) => this.fail(0, error),
    )
    if (await this.run(60_000, () => isDone)) return work
    throw new Violation('a healed majority makes progress', `${what} does not finish`)
  }

  report(seed: number): ScenarioReport {
    const { voterIds, time, events, reach } = this
    return {
      seed,
      profile: 'sessions',
      voters: voterIds.length,
      observers: 0,
      virtualMs: time.nowMs,
      events: events.events,
      traceHash: events.hash,
      reach,
    }
  }

  /** Drops all messages between `id` and `others`, until the network heals. */
  cut(id: NodeId, others: readonly NodeId[]): void {
    for (const other of others.filter((each) => each !== id)) {
      this.network.block(id, other)
      this.network.block(other, id)
    }
  }
}
