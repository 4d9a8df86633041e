import { type Clock, errorCode, sleep } from '@quorate/base'
import type { NodeId } from '@quorate/raft'
import type { StoreClient } from '@quorate/store'
import { largeResultBytes } from '@quorate/transport/internal'
import type { Site } from '../site.ts'
import { type BurstDefinition, resultOf } from './definition.ts'
import { maxResultBytes } from './plan.ts'

/** One call of a burst, or a heartbeat. */
export interface Call {
  readonly number: number
  readonly caller: BurstCaller
  readonly kind: 'get' | 'put' | 'read' | 'heartbeat'
  /** The bytes for which it needs room on the leader. */
  readonly roomBytes: number
  runs: number
  outcome?: 'succeeded' | 'failed'
}

/** Options of a {@link BurstCaller}. */
export interface CallerOptions {
  readonly site: Site
  readonly id: NodeId
  readonly clock: Clock
  readonly client: StoreClient<BurstDefinition>
  /** The calls of all callers, by number. */
  readonly calls: Call[]
  /** The leader retains few sent results, so the copy of an overdue command that writes nothing may run again. */
  readonly releasesResults: boolean
}

/** The errors that a lost connection or leader explains. */
const ofFaults: ReadonlySet<string | undefined> = new Set(['STORE_OUTCOME_UNKNOWN', 'STORE_UNREACHABLE'])
/** A heartbeat may have to follow the inputs of a burst. */
const maxHeartbeatMs = 1_000

/** A client that makes bursts of calls, and checks what becomes of them. */
export class BurstCaller {
  readonly id: NodeId
  /** It has lost a connection or its leader, so its commands may run again, or in another order, if they write nothing. */
  isDisturbed = false
  /** The large results that the leader has computed for it, and that have not arrived. */
  uncollectedBytes = 0
  /** The calls of its bursts that have not ended. */
  openCalls = 0
  /** When one of those last ended, or it had none. */
  progressMs = 0
  readonly #options: CallerOptions
  #lastRun = -1

  constructor(options: CallerOptions) {
    this.id = options.id
    this.#options = options
  }

  /** Resolves when all calls have ended. */
  async burst(): Promise<void> {
    const { site, clock } = this.#options
    const { random } = site
    const kinds = random.pick([['get'], ['put'], ['read'], ['get', 'put'], ['get', 'put', 'read']] as const)
    const maxInputBytes = random.pick([0, 0, 2_000, 8_000])
    const shareOfSmall = random.pick([0, 0.3])
    const shareOfOwnTicks = random.pick([0, 0.2, 1])
    const ends: Promise<void>[] = []
    if (this.openCalls === 0) this.progressMs = site.time.nowMs
    for (let left = 10 + random.upTo(50); left > 0; left--) {
      const resultBytes = random.chance(shareOfSmall) ? 10 : 4_200 + random.upTo(maxResultBytes - 4_200)
      this.openCalls += 1
      const end = this.#call(random.pick([...kinds]), random.upTo(maxInputBytes + 1), resultBytes)
      ends.push(end.then(() => void ((this.openCalls -= 1), (this.progressMs = site.time.nowMs))))
      if (random.chance(shareOfOwnTicks)) await sleep(clock, 0)
    }
    await Promise.all(ends)
  }

  /** Sends a heartbeat, which must run soon even if this client reads nothing. */
  async heartbeat(): Promise<void> {
    const { site, calls } = this.#options
    const end = this.#call('heartbeat', 0, 10)
    const call = calls.at(-1)!
    site.time.setTimer(maxHeartbeatMs, () => {
      const what = (): string => `call ${call.number} of client ${this.id} has not run`
      site.expect(call.runs > 0 || this.isDisturbed, 'a heartbeat never waits for room', what)
      site.reach.heartbeatsBesideBursts += 1
    })
    await end
  }

  /** Sends a small command, which acknowledges all earlier ones. */
  acknowledge(): Promise<void> {
    return this.#call('heartbeat', 0, 10)
  }

  /** A node runs `call`. */
  ran(call: Call): void {
    const { site } = this.#options
    const { number, kind } = call
    const rule = 'the commands of a client run once and in order'
    if (++call.runs === 1 && call.outcome === undefined) this.uncollectedBytes += call.roomBytes
    if (kind === 'read' || kind === 'heartbeat' || this.isDisturbed) return
    if (call.runs > 1 && kind === 'get' && this.#options.releasesResults) return
    site.expect(number > this.#lastRun, rule, () => `call ${number} runs after ${this.#lastRun}`)
    this.#lastRun = number
  }

  async #call(kind: Call['kind'], inputBytes: number, resultBytes: number): Promise<void> {
    const { site, client, calls } = this.#options
    // The size of a write's input does not count. Its encoding has a few more bytes.
    const countedBytes = kind === 'read' ? 0 : resultBytes - (kind === 'put' ? inputBytes + 16 : 0)
    const roomBytes = countedBytes < largeResultBytes ? 0 : countedBytes
    const call: Call = { number: calls.length, caller: this, kind, roomBytes, runs: 0 }
    const input = { call: calls.push(call) - 1, text: ' '.repeat(inputBytes), resultBytes }
    try {
      const result = await (kind === 'read' ? client.read.get(input) : client.execute[kind](input))
      const what = (): string => `call ${call.number} has the result of ${result.trim()}`
      site.expect(result === resultOf(call.number, resultBytes), 'a call gets its own result', what)
      call.outcome = 'succeeded'
    } catch (error) {
      if (!this.isDisturbed || !ofFaults.has(errorCode(error))) site.fail(this.id, error)
      call.outcome = 'failed'
    }
    if (call.runs > 0) this.uncollectedBytes -= roomBytes
    site.trace(this.id, 'outcome', `${kind} ${call.number} ${call.outcome}`)
  }
}
