import {
  currentGeneration,
  type HistoryState,
  recentRewriteMs,
} from '../../protocol/history/history-state.ts'
import type { PurgeState } from '../../protocol/history/purge-state.ts'
import { maxErasedBytes } from '../leader/eraser.ts'

/**
 * What the leader does next for its history.
 *
 * - `begin-purge`, `shed`: appends the mark. The copy that it needs is a later step, `purge`.
 * - `resume`: continues the open rewrite.
 * - `convert`, `retag`, `purge`, `abandon`: begins a rewrite, which replaces an open one. The last two change no tags.
 */
export type Upkeep = 'wait' | 'begin-purge' | 'shed' | 'resume' | 'convert' | 'purge' | 'retag' | 'abandon'

/** Everything that {@link nextUpkeep} depends on. */
export interface UpkeepState {
  readonly history: HistoryState
  readonly purge: PurgeState | undefined
  /** Milliseconds since 1970. */
  readonly nowMs: number
  readonly purgeAfterMs: number
  readonly shedAboveBytes: number
  /** The size of this node's last snapshot. */
  readonly snapshotBytes: number
  /** Every member that is not away has finished the last purge. */
  readonly isLastPurgeOver: boolean
  /** The state of this node's index; undefined while the index cannot be read. */
  readonly index:
    | {
        /** The index has everything that is applied, and is of the newest generation. */
        readonly isNewest: boolean
        readonly storesTags: boolean
        readonly erasedBytes: number
        readonly logBytes: number
        readonly keptBytes: number
      }
    | undefined
  /** This definition gives the tags that the plan of the open rewrite asks for. */
  readonly canResume: boolean
  /** Milliseconds for which the open rewrite has copied nothing. */
  readonly rewriteIdleMs: number
  /** Whether stored events need the tags of this definition: `maybe` until a survey has found that it can change none. */
  readonly retagging: 'no' | 'maybe' | 'found-nothing'
}

const maxQuietMs = 60_000
/**
 * An open rewrite counts as stuck only after this many idle milliseconds. On a shared log, the process that
 * began it may only be waiting to lead again.
 */
const minIdleMs = 2_000

/** Chooses the leader's next step. */
export function nextUpkeep(state: UpkeepState): Upkeep {
  const { history, purge, index, retagging } = state
  const isPurgeOpen = purge?.next !== undefined
  const isRewriteOpen = history.generations?.next !== undefined
  if (!isPurgeOpen && isPurgeDue(state)) return 'begin-purge'
  if (index?.isNewest !== true) return 'wait'
  if (isRewriteOpen && state.canResume) return 'resume'
  if (!index.storesTags) return 'convert'
  if (isPurgeOpen) return 'purge'
  if (!isRewriteOpen && isSheddingDue(state, index)) return 'shed'
  // A stuck retagging must be replaced or abandoned: it blocks erasures and shedding, and the version that
  // began it may never lead again.
  const isStuck = isRewriteOpen && state.rewriteIdleMs >= Math.max(minIdleMs, quietMs(history, state.nowMs))
  if (isStuck && retagging !== 'maybe') return 'abandon'
  return retagging === 'no' ? 'wait' : 'retag'
}

/**
 * Every rewrite leaves a copy of the events in the log. After a few in a row, the next waits this many milliseconds for a time in which
 * no other version is active, so that alternating leaders do not fill the disk.
 */
export function quietMs({ generations }: HistoryState, nowMs: number): number {
  const { recent = 0, rewrittenAtMs = 0 } = generations ?? {}
  return recent < 2 || nowMs - rewrittenAtMs >= recentRewriteMs ? 0 : Math.min(maxQuietMs, 2 ** (recent + 6))
}

/** An erasure has waited long enough, or the erasures take too much memory. */
function isPurgeDue({ history, nowMs, purgeAfterMs, index }: UpkeepState): boolean {
  const sinceMs = history.erasure?.unpurgedSinceMs ?? 0
  if (sinceMs === 0) return false
  // A time far in the future comes from a wrong clock. Without `abs`, it would postpone the purge until then.
  return Math.abs(nowMs - sinceMs) >= purgeAfterMs || (index?.erasedBytes ?? 0) > maxErasedBytes / 2
}

/** Shedding copies the events and takes snapshots, so it waits until it frees at least as much as that writes. */
function isSheddingDue(
  state: UpkeepState,
  { logBytes, keptBytes }: NonNullable<UpkeepState['index']>,
): boolean {
  const { history, purge, shedAboveBytes, snapshotBytes, isLastPurgeOver } = state
  if (shedAboveBytes === Infinity || !isLastPurgeOver) return false
  // A retagging has left a whole copy of the events in the log, so shedding is due regardless of the sizes.
  if (currentGeneration(history).position > Math.max(history.position, purge?.ready?.keptFrom ?? 0))
    return true
  return logBytes - keptBytes > Math.max(shedAboveBytes, keptBytes, snapshotBytes)
}
