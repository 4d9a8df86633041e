import { errorCode } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import { type SnapshotInfo, type Snapshots } from '@quorate/base'
import type { Logger } from '@quorate/base'
import type { StateMachine } from '../../ports.ts'
import { readPreamble, type SnapshotPreamble } from './preamble.ts'
import { beginning, type Position } from '../state-machine/delivery.ts'
import type { StartPoint } from '../storage/start-point.ts'

/** Dependencies of {@link loadSnapshot}. */
export interface LoadOptions {
  readonly snapshots: Snapshots
  readonly load: NonNullable<StateMachine['load']>
  readonly logger: Logger
  /** Ends the loading when the node stops. */
  readonly signal: AbortSignal
}

/** The position of the loaded snapshot, and Raft's own data in it. */
export interface Loaded {
  readonly position: Position
  readonly preamble: SnapshotPreamble
}

/**
 * Loads one snapshot into the state machine.
 *
 * @throws LOG_SNAPSHOT_CORRUPT, LOG_IO, RAFT_SNAPSHOT_UNREADABLE, the signal's reason, and what the state machine throws
 */
export async function loadSnapshot(options: LoadOptions, snapshot: SnapshotInfo): Promise<Loaded> {
  const { snapshots, load, signal } = options
  const { preamble, body } = await readPreamble(snapshots.contents(snapshot, { signal }))
  await raceSignal(load(body, snapshot), signal)
  const { endOffset: offset, epoch, timestampMs } = snapshot
  return { position: { offset, epoch, timestampMs }, preamble }
}

/**
 * Loads the newest intact snapshot into the state machine. Damaged ones are deleted, so that they are never served.
 *
 * @throws what {@link loadSnapshot} throws; LOG_SNAPSHOT_CORRUPT only if there is no fallback
 */
export async function loadNewest(
  options: LoadOptions,
  { snapshots, isLogWhole }: Pick<StartPoint, 'snapshots' | 'isLogWhole'>,
): Promise<Loaded> {
  for (const [index, snapshot] of snapshots.entries()) {
    try {
      return await loadSnapshot(options, snapshot)
    } catch (error) {
      const isDamaged = errorCode(error) === 'LOG_SNAPSHOT_CORRUPT'
      const isLast = index === snapshots.length - 1
      if (!isDamaged || (isLast && !isLogWhole)) throw error
      const { endOffset } = snapshot
      options.logger.error({ err: error, endOffset }, 'a snapshot is damaged; falling back to an older one')
      await options.snapshots.delete(snapshot)
    }
  }
  return { position: beginning, preamble: {} }
}
