import type { RaftTuning } from '@quorate/raft'
import type { DiskSpeed } from '../machine/disk-speed.ts'
import type { LinkOptions } from '../machine/links.ts'
import type { MessageFaults } from '../machine/network.ts'
import type { ApplicationFactory } from './application.ts'

/** How a cluster is made. */
export interface ClusterOptions {
  readonly seed: number
  readonly voters: number
  readonly observers: number
  /** What runs on the nodes. */
  readonly application: ApplicationFactory
  /** Whether the nodes are given the directories of the bootstrap voters, or only their ids. */
  readonly namesDirectories: boolean
  /** Whether vote responses lose their directory, so that the first record names voters by id alone, as in release 0.13. @default false */
  readonly omitsDirectories?: boolean
  readonly tuning: RaftTuning & { readonly fetchTimeoutMs: number }
  /** The chance that a process starts with `pipelinesFetches`. @default 0 */
  readonly pipeliningRate?: number
  readonly network: MessageFaults
  /** @default links have no capacity limit */
  readonly links?: LinkOptions
  /** The frame limit that the transport states. @default none */
  readonly maxFrameBytes?: number | undefined
  /** The size of the few large writes of registers. @default all are small */
  readonly largeWriteBytes?: number
  readonly disk: DiskSpeed
  /** Every clock runs at a rate of its own between this and its inverse, or at one of the two. */
  readonly minClockRate: number
  readonly clocks: 'between' | 'extreme'
  /** Bytes that a snapshot carries beside the state. */
  readonly snapshotPaddingBytes: number
  /** One node sends false messages, and a voter's directory is copied in the end. */
  readonly hasLiar?: boolean
  /** Receives one line per event. */
  readonly print?: (line: string) => void
}
