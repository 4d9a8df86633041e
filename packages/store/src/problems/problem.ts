/** Codes of the problems in `status()`. docs/reference/problems.md has the bound and the remedy of each. */
export type StoreProblemCode =
  | 'STORE_ARCHIVE_OVERRUN'
  | 'STORE_ARCHIVE_STALLED'
  | 'STORE_ARCHIVE_UNRELATED'
  | 'STORE_BALANCER_INACTIVE'
  | 'STORE_BALANCER_STALLED'
  | 'STORE_BATCH_EXCEEDS_FRAME'
  | 'STORE_CERTIFICATE_EXPIRED'
  | 'STORE_CERTIFICATE_EXPIRING'
  | 'STORE_CLOCK_SKEW'
  | 'STORE_CLUSTER_SPLIT'
  | 'STORE_COMMANDS_STALLED'
  | 'STORE_CONSUMER_FULL'
  | 'STORE_CONSUMER_STALLED'
  | 'STORE_DISK_FULL'
  | 'STORE_DISK_STALLED'
  | 'STORE_EVENT_LOOP_BLOCKED'
  | 'STORE_FAILED'
  | 'STORE_INDEX_FAILED'
  | 'STORE_INDEX_PENDING'
  | 'STORE_LOG_DAMAGED'
  | 'STORE_LOG_TIME_AHEAD'
  | 'STORE_LOG_UNAVAILABLE'
  | 'STORE_MAINTENANCE_FAILED'
  | 'STORE_MEMORY_LOW'
  | 'STORE_MIGRATION_FAILED'
  | 'STORE_MOVED'
  | 'STORE_NODE_BEHIND'
  | 'STORE_NODE_FLAPPING'
  | 'STORE_NOT_A_VOTER'
  | 'STORE_NO_LEADER'
  | 'STORE_PARTITIONS_OFFLINE'
  | 'STORE_PARTITIONS_UNDER_MIN_ISR'
  | 'STORE_PERIODIC_COMMAND_FAILED'
  | 'STORE_PROJECTION_FAILED'
  | 'STORE_PROJECTION_STALLED'
  | 'STORE_PURGE_INCOMPLETE'
  | 'STORE_READER_STALLED'
  | 'STORE_REWRITE_BLOCKED'
  | 'STORE_STATE_MISMATCH'
  | 'STORE_TABLE_UNWRITABLE'
  | 'STORE_UPGRADE_PENDING'
  | 'STORE_VOTER_AWAY'

/** Something that keeps a node from making progress, or puts data at risk, for as long as it lasts. */
export interface StoreProblem {
  /** A client may get codes that a later release has added. */
  readonly code: StoreProblemCode
  /** When the node first saw it, in milliseconds since 1970. */
  readonly sinceMs: number
  /** For people. It can quote an error that the application's code has thrown. */
  readonly message: string
  /** What it concerns, such as `nodeId`, `projection` or `task`. */
  readonly details: Readonly<Record<string, string | number | readonly number[]>>
  /** Present if it follows from another problem, which is listed on the node `nodeId`. Repair that one, and disregard the advice in `message`. */
  readonly cause?: { readonly code: StoreProblemCode; readonly nodeId: number }
}

/** A condition that holds now. It is a problem once it has lasted for `afterMs`. Its code and details identify it. */
export interface Trouble extends Pick<StoreProblem, 'code' | 'message'> {
  readonly details?: StoreProblem['details']
  /** @default 0 */
  readonly afterMs?: number
  /** When this value changes, the work has advanced, and `afterMs` starts again. */
  readonly progress?: string | number
  /** Its source writes a warning with the same code. */
  readonly isLogged?: boolean
}

/** The trouble of a failure that was logged with its own code. If that is another one, the problem warns too. */
export function troubleOf(
  code: StoreProblemCode,
  failure: { readonly code: string; readonly message: string },
): Trouble {
  return { code, message: failure.message, isLogged: failure.code === code }
}

/** Lists what is wrong with one part of a node. It runs every second, so it must be cheap, and it must not throw. */
export type TroubleSource = () => Iterable<Trouble | undefined | false>

/** The bounds after which troubles are problems, in milliseconds. */
export const bounds = {
  /** Longer than an election or a reconnection takes. */
  outageMs: 10_000,
  /** For background work that shows its progress. */
  stallMs: 30_000,
  /** For work that shows little progress, and for what waits for an operator's next step. */
  longMs: 120_000,
} as const

/** Clocks agree if they differ by at most this many milliseconds. */
export const maxSkewMs = 30_000
