import type { HistoryEntry } from './history-entry.ts'
import { isBeforePurge, type PurgeStart } from './purge-state.ts'
import { purgedAnswer } from './rejection.ts'

/** A receipt from before `purge` keeps only its outcome. */
export function afterPurge(receipt: HistoryEntry, purge: PurgeStart | undefined): HistoryEntry {
  const isPurged = 'answer' in receipt && purge !== undefined && isBeforePurge(receipt, purge)
  return isPurged ? { ...receipt, answer: purgedAnswer(receipt.answer) } : receipt
}
