import { errorCode } from '@quorate/base'
import type { ShardFollower } from '@quorate/broker'
import { Serial } from '@quorate/broker/internal-shards'
import { comparePositions, type Position, sequenceOf } from '../format/position.ts'
import type { Replica } from '../replica/replica.ts'
import { streakGapMs } from '../replica/storage-calls.ts'
import { CatchUp, type Link, locally } from './catch-up.ts'
import type { LeaderPorts } from './leader-ports.ts'

/** A replica that cannot apply its groups for this long may be damaged, and gets a snapshot. */
const failingMs = 5_000
/** A snapshot does not help a full disk, so the next one comes much later. */
const snapshotIntervalMs = 600_000

/** The failures to apply the groups between this replica and one follower, at either end. */
interface Failures {
  sinceMs: number
  lastMs: number
  snapshotMs: number
}

/** Makes the followers of one replica equal to it, at the cost of what they have missed. */
export class Copies {
  readonly #replica: Replica
  readonly #ports: LeaderPorts
  readonly #onAdoption: () => void
  /** Two newer followers would otherwise both send everything. */
  readonly #adoptions = new Serial()
  /** By the follower's id. */
  readonly #failures = new Map<number, Failures>()

  constructor(replica: Replica, ports: LeaderPorts, onAdoption: () => void) {
    this.#replica = replica
    this.#ports = ports
    this.#onAdoption = onAdoption
  }

  /** The shard server's `copy`. */
  async copy(follower: ShardFollower, pauseWrites: () => Promise<void>): Promise<void> {
    const replica = this.#replica
    const link = { replica, there: this.#ports.remote(follower), signal: follower.signal }
    const stream = follower.token
    // It would keep its place from the copies of other shards.
    if (this.#ports.calls.isHeld(replica.stored.head.key))
      throw new Error("a call of the leader's storage holds the replica")
    const commands = this.#ports.commands()
    if (commands !== undefined) await commands.checkCopy(follower, follower.brokerId)
    const { position, isInDoubt } = await link.there('state', {})
    using _pin = replica.stored.history.pin()
    try {
      // No work is lost yet, and a leader whose copies all fail resigns.
      await locally(link, this.#ports, this.#ports.maxLagMs, () => replica.trust())
      if (comparePositions(position, replica.position) > 0)
        await this.#adoptions.run(() => this.#adopt(link, position, follower))
      const catchUp = new CatchUp(link, 'follower', position, this.#ports)
      const snapshot = (): Promise<void> => {
        const { topicName, partitionId, brokerId } = follower
        const message = `sending a snapshot of ${topicName}-${partitionId} to broker ${brokerId}`
        this.#ports.logger.info({ topicName, partitionId, brokerId }, message)
        return catchUp.snapshot(stream)
      }
      const needsSnapshot = isInDoubt || this.#isFirstData(position, replica.position)
      const count = await (needsSnapshot ? snapshot() : this.#groupsOr(snapshot, catchUp, follower))
      if (count !== 0) await catchUp.untilClose()
      await pauseWrites()
      await catchUp.remainingGroups()
    } finally {
      replica.abandon(stream)
      replica.abandon(`${stream} adopted`)
    }
  }

  /**
   * Takes over what only a follower has: an interrupted write, or acknowledged ones if this disk is old. No replica is newer once this
   * leader has stored a version of its own term.
   */
  async #adopt(link: Link, newer: Position, follower: ShardFollower): Promise<void> {
    const before = this.#replica.position
    if (comparePositions(newer, before) <= 0) return
    try {
      const catchUp = new CatchUp(link, 'leader', before, this.#ports)
      const snapshot = (): Promise<void> => catchUp.snapshot(`${follower.token} adopted`)
      await (this.#isFirstData(before, newer) ? snapshot() : this.#groupsOr(snapshot, catchUp, follower))
    } finally {
      if (this.#replica.position !== before) this.#onAdoption()
    }
  }

  /** An empty server starts with any definition, and only a snapshot lets it compare that with the one of the rows. */
  #isFirstData(sink: Position, source: Position): boolean {
    return this.#ports.commands() !== undefined && sequenceOf(sink) === 0 && sequenceOf(source) > 0
  }

  /** Sends the missing groups, or a snapshot if they are gone or the sink keeps failing on them. @returns their number, if they suffice */
  async #groupsOr(
    snapshot: () => Promise<void>,
    catchUp: CatchUp,
    { brokerId }: ShardFollower,
  ): Promise<number | void> {
    const { clock } = this.#ports
    const failures = this.#failures.get(brokerId) ?? { sinceMs: 0, lastMs: -Infinity, snapshotMs: -Infinity }
    let count: number | undefined
    try {
      count = await catchUp.groups()
    } catch (error) {
      if (!isStorageError(error)) throw error
      this.#failures.set(brokerId, failures)
      const nowMs = clock.now()
      if (nowMs - failures.lastMs > streakGapMs) failures.sinceMs = nowMs
      failures.lastMs = nowMs
      if (nowMs - failures.sinceMs < failingMs || nowMs - failures.snapshotMs < snapshotIntervalMs)
        throw error
      await snapshot().catch((cause: unknown) => {
        // One that was interrupted has shown nothing.
        if (isStorageError(cause)) failures.snapshotMs = clock.now()
        throw cause
      })
      failures.snapshotMs = clock.now()
      return undefined
    }
    failures.lastMs = -Infinity
    return count ?? snapshot()
  }
}

function isStorageError(error: unknown): boolean {
  return errorCode(error) === 'SHARD_STORAGE_FAILED'
}
