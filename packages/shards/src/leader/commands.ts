import type { PartitionName } from '@quorate/broker/internal-shards'
import type { CommandRequest } from '../protocol/command-apis.ts'

/** What a group of commands has decided. Nothing is stored yet. */
export interface Prepared {
  /** Their effects as one packed change, unless they have none. */
  readonly change: Uint8Array | undefined
  /** For the first commands. The others wait for the next group. */
  readonly responses: readonly (Uint8Array | Error)[]
  /** Called once every replica that could be elected has stored the change. */
  readonly onAcknowledged?: (() => void) | undefined
}

/** The part of a leader that only a server with a definition has. See decision 97. */
export interface Commands {
  /** Runs at least one command on the stored rows. The caller holds the replica's lock. */
  prepare(partition: PartitionName, requests: readonly CommandRequest[]): Promise<Prepared>
  /** The replica may have changed without an acknowledged group, or this server may not lead it any more. */
  interrupted(partition: PartitionName): void
  /** A follower has stored effects. @throws SHARD_DISK_FULL if it must leave the ISR now */
  checkWritten(partition: PartitionName, brokerId: number): void
  /** @throws SHARD_DISK_FULL if the follower must get no copy now */
  checkCopy(partition: PartitionName, brokerId: number): Promise<void>
  /**
   * The leader's own write of a group hangs. It leaves the shard to the members of the ISR that have stored that group, if they can take
   * writes without it. It logs its errors, and never rejects.
   *
   * @param hang - describes the write, for the log
   * @returns whether it has asked the controller, which may have refused
   */
  handOver(partition: PartitionName, storedBy: readonly number[], hang: string): Promise<boolean>
}
