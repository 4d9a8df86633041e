import { errorCode, sleep } from '@quorate/base'
import { bounds } from '../../problems/problem.ts'
import { Retry, type RetryPolicy } from '../../problems/retry.ts'
import { announceCommand, announcementOf, encodeAnnouncement } from '../../protocol/announcements.ts'
import type { PartOptions } from '../node-options.ts'
import type { Replica } from '../replica/replica.ts'
import type { Caller } from '../../client/calls/caller.ts'
import type { SchemaGuard } from './schema-guard.ts'
import type { TypeGuard } from './type-guard.ts'

/** Dependencies of a {@link CatchUp}. */
export interface CatchUpOptions extends Pick<
  PartOptions,
  'engine' | 'ordering' | 'limits' | 'clock' | 'random' | 'logger' | 'problems'
> {
  readonly replica: Pick<Replica, 'folded'>
  readonly caller: Pick<Caller, 'call'>
  readonly guard: SchemaGuard
  readonly types: TypeGuard
  readonly barrier: () => Promise<unknown>
  /** The definition does not fit the stored data. */
  readonly onMisfit: (error: Error) => void
}

const backoff = { minMs: 100, maxMs: 10_000 }
const policy: RetryPolicy = {
  code: 'STORE_MAINTENANCE_FAILED',
  details: { task: 'announcement' },
  what: 'cannot announce the definition of this node, so the leader does not know what it can read',
  backoff,
  afterMs: bounds.stallMs,
  isLoggedByLoop: true,
}

/**
 * Whenever a node learns of a leader, it catches up, checks its definition against the stored data, and announces it, so that the
 * leader writes nothing that the node cannot fold. A long replay outlasts any one barrier, so this goes on until the leader changes.
 */
export class CatchUp {
  /** The node has had every committed write at some time since it last was without a leader, or loaded a snapshot. */
  isDone = false
  readonly #options: CatchUpOptions
  #attempt: AbortController | undefined

  constructor(options: CatchUpOptions) {
    this.#options = options
  }

  /** Without a leader, it stops. */
  leadership(leaderId: number | undefined): void {
    this.#attempt?.abort()
    this.#attempt = leaderId === undefined ? undefined : new AbortController()
    if (this.#attempt === undefined) this.isDone = false
    else void this.#run(this.#attempt.signal)
  }

  /** A snapshot has replaced the state, so the node was far behind. */
  loaded(): void {
    this.isDone = false
    if (this.#attempt === undefined) return
    this.#attempt.abort()
    this.#attempt = new AbortController()
    void this.#run(this.#attempt.signal)
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { guard, types, barrier, onMisfit, clock, logger } = this.#options
    // The log backend reports a node that cannot reach its leader, or that does not advance.
    while (
      !(await barrier().then(
        () => true,
        () => false,
      ))
    ) {
      await sleep(clock, backoff.minMs, signal).catch(() => undefined)
      if (signal.aborted) return
    }
    try {
      if (!guard.verifyIfShort()) {
        await guard.verifyInSteps(signal)
        if (signal.aborted) return
      }
      for (let deciding = types.decide(true); deciding !== undefined; deciding = types.decide(true)) {
        await deciding
        if (signal.aborted) return
      }
      guard.caughtUp()
    } catch (error) {
      return onMisfit(error as Error)
    }
    if (this.#attempt !== undefined) this.isDone = true
    using retry = new Retry(this.#options, policy)
    while (!signal.aborted) {
      try {
        return await this.#announce()
      } catch (err) {
        if (signal.aborted || errorCode(err) === 'STORE_MOVED') return
        logger.debug({ err }, 'cannot announce the definition of this node; retrying')
        await retry.wait(err, signal)
      }
    }
  }

  async #announce(): Promise<void> {
    const { engine, ordering, limits, replica, caller } = this.#options
    const { nodeId } = ordering
    // Without an id or a member list, the announcement could never be withdrawn.
    if (nodeId < 0 || ordering.members === undefined) return
    const outline = announcementOf(engine, limits)
    if (replica.folded.memberSchemas.get(nodeId) === outline) return
    await caller.call(announceCommand, encodeAnnouncement({ nodeId, outline }), () => undefined)
  }
}
