import type { ShardFollower } from '@quorate/broker'
import { Serial } from '@quorate/broker/internal'
import { comparePositions, type Position } from '../format/position.ts'
import type { ReplicaEnd } from '../protocol/replication-apis.ts'
import type { Replica } from '../replica/replica.ts'
import { CatchUp } from './catch-up.ts'
import type { LeaderPorts } from './leader-ports.ts'

/** Makes the followers of one replica equal to it, at the cost of what they have missed. */
export class Copies {
  readonly #replica: Replica
  readonly #ports: LeaderPorts
  readonly #onAdoption: () => void
  /** Two newer followers would otherwise both send everything. */
  readonly #adoptions = new Serial()

  constructor(replica: Replica, ports: LeaderPorts, onAdoption: () => void) {
    this.#replica = replica
    this.#ports = ports
    this.#onAdoption = onAdoption
  }

  /** The shard server's `copy`. */
  async copy(follower: ShardFollower, pauseWrites: () => Promise<void>): Promise<void> {
    const replica = this.#replica
    const there = this.#ports.remote(follower)
    const here = replica.end(follower.signal)
    const stream = follower.token
    const { position, isInDoubt } = await there('state', {})
    using _pin = replica.stored.history.pin()
    try {
      await replica.locked(() => replica.trust())
      if (comparePositions(position, replica.position) > 0)
        await this.#adoptions.run(() => this.#adopt(there, here, position, `${stream} adopted`))
      const catchUp = new CatchUp(here, there, position, this.#ports)
      const count = isInDoubt ? undefined : await catchUp.groups()
      if (count === undefined) {
        const { topicName, partitionId, brokerId } = follower
        const message = `sending a snapshot of ${topicName}-${partitionId} to broker ${brokerId}`
        this.#ports.logger.info({ topicName, partitionId, brokerId }, message)
        await catchUp.snapshot(stream)
      }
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
  async #adopt(there: ReplicaEnd, here: ReplicaEnd, newer: Position, stream: string): Promise<void> {
    const before = this.#replica.position
    if (comparePositions(newer, before) <= 0) return
    try {
      const catchUp = new CatchUp(there, here, before, this.#ports)
      if ((await catchUp.groups()) === undefined) await catchUp.snapshot(stream)
    } finally {
      if (this.#replica.position !== before) this.#onAdoption()
    }
  }
}
