import { errorCode } from '@quorate/base'
import { currentGeneration, type Generation, type HistoryState } from '../protocol/history/history-state.ts'
import type { Marked, PurgeState } from '../protocol/history/purge-state.ts'
import { IndexDamagedError } from './storage.ts'

/** A log that lacks the start of the generation `held` is incomplete only if its history has that generation. */
export function explained(
  error: unknown,
  held: Generation | undefined,
  history: HistoryState | undefined,
): unknown {
  const ids = history && [currentGeneration(history).id, history.generations?.next?.id]
  const isOfOther = errorCode(error) === 'STORE_HISTORY_INCOMPLETE' && !ids?.includes(held?.id)
  return isOfOther && history?.phase === 'complete'
    ? new IndexDamagedError('the log does not continue it')
    : error
}

/** Whether `error` says that the log lacks a part of the history, and the applied state has no other reason for it. */
export function isUnexplained(
  error: unknown,
  held: Generation | undefined,
  { history, purge }: Partial<Marked>,
): boolean {
  const isIncomplete = errorCode(explained(error, held, history)) === 'STORE_HISTORY_INCOMPLETE'
  return isIncomplete && history?.phase === 'complete' && !isPurged(error, held, purge)
}

/** Whether the log no longer has the generation `held`, because of a purge that this node was away for, or has joined after. */
export function isPurged(
  error: unknown,
  held: Generation | undefined,
  purge: PurgeState | undefined,
): boolean {
  return (
    isMissing(error) && (held?.position ?? Infinity) < (purge?.next?.position ?? purge?.ready?.keptFrom ?? 0)
  )
}

/** Whether a log that lacks what an index needs could have caused `error`. */
export function isMissing(error: unknown): boolean {
  return error instanceof IndexDamagedError || errorCode(error) === 'STORE_HISTORY_INCOMPLETE'
}
