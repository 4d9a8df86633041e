import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import type { NodeId } from '@quorate/raft'
import { Violation } from '../checks/violation.ts'
import { messageFaults } from '../faults/message-faults.ts'
import { type MessageFaults, SimulatedNetwork } from '../machine/network.ts'
import { VirtualTime } from '../machine/virtual-time.ts'
import { noReach } from '../reach.ts'
import { Trace, type TraceKind } from '../trace.ts'
import { CallCheck } from './checks/calls.ts'
import { Model } from './checks/model.ts'
import { type ControlPlane, controlPlanes } from './definition.ts'

/** One quorum and its log. A restore begins another at the same addresses. */
export interface History {
  readonly number: number
  /** The voters that it begins with. The other nodes join. */
  readonly founders: readonly NodeId[]
}

/** What the processes of one run share. */
export class Site {
  readonly time = new VirtualTime()
  readonly reach = noReach()
  readonly random: SeededRandom
  readonly events: Trace
  readonly definition: ControlPlane
  readonly sessionTimeoutMs: number
  readonly placement: 'even' | 'stable'
  readonly voterIds: readonly NodeId[]
  readonly observerIds: readonly NodeId[]
  readonly healthyNetwork: MessageFaults
  readonly network: SimulatedNetwork
  readonly model: Model
  readonly calls: CallCheck
  readonly snapshotIntervalBytes: number
  history: History
  /** Whether work may still throw or be slow, and routers change the rows. */
  hasFaults = true
  #violation: Violation | undefined

  constructor(seed: number, print: ((line: string) => void) | undefined) {
    const random = seededRandom(seed)
    const { sessionTimeoutMs, ...definitions } = random.pick(controlPlanes)
    const { time, reach } = this
    this.random = random
    this.events = new Trace(print)
    this.placement = seed % 2 === 0 ? 'even' : 'stable'
    this.definition = definitions[this.placement]
    this.sessionTimeoutMs = sessionTimeoutMs
    this.voterIds = idsFrom(1, random.pick([1, 3, 3, 3, 3, 3, 3, 5]))
    this.observerIds = idsFrom(101, random.pick([1, 1, 2]))
    this.snapshotIntervalBytes = random.pick([2_000, 10_000, 1_000_000])
    this.history = { number: 0, founders: this.voterIds }
    this.healthyNetwork = messageFaults({ minDelayMs: 0.2, maxDelayMs: random.pick([1, 5, 15]) })
    this.network = new SimulatedNetwork({ time, random, reach, faults: this.healthyNetwork, onLost() {} })
    this.model = new Model(this.definition, (session) => {
      this.trace(0, 'commit', `session ${session} has ended`)
      this.check(() => this.calls.onSessionEnded(session))
    })
    this.calls = new CallCheck(this.model, reach)
  }

  /** A timeout of the store, in the ratio of its default to the default session timeout. */
  scaled(defaultMs: number): number {
    return (defaultMs * this.sessionTimeoutMs) / 10_000
  }

  trace(node: NodeId, kind: TraceKind, detail = ''): void {
    this.events.add(this.time.nowMs, node, kind, -1, -1, -1, detail)
  }

  /** Runs `checks` inside a process, and defers any violation to the end of the event. */
  check(checks: () => void): void {
    try {
      checks()
    } catch (error) {
      if (!(error instanceof Violation)) throw error
      this.report(error)
    }
  }

  report(violation: Violation): void {
    this.#violation ??= violation
  }

  /** Runs for `durationMs`, or until `done` holds. @returns whether it held @throws Violation */
  run(durationMs: number, done?: () => boolean): Promise<boolean> {
    const afterEvent = (): void => {
      if (this.#violation !== undefined) throw this.#violation
    }
    return this.time.run(durationMs, afterEvent, done)
  }
}

/** `count` consecutive ids. */
export function idsFrom(first: NodeId, count: number): NodeId[] {
  return Array.from({ length: count }, (_, index) => first + index)
}
