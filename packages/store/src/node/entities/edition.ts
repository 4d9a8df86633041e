import type { Indexer } from '../../event-index/indexer.ts'
import type { HistoryState } from '../../protocol/history/history-state.ts'

/**
 * Tells when cached entities are outdated: the object changes with the index, which new tags replace, with each erasure, and with
 * the offsets that a recovery has skipped. It is undefined while the history is off, or the index lacks the last erasure.
 */
export function editionOf(
  indexer: Pick<Indexer, 'index' | 'offset'> | undefined,
  state: () => HistoryState | undefined,
): () => object | undefined {
  let last: { readonly index: object; readonly gaps: object; readonly erasure: number } | undefined
  return () => {
    const [history, index] = [state(), indexer?.index]
    const erasure = history?.erasure?.offset ?? 0
    if (history?.phase !== 'complete' || index === undefined || indexer!.offset < erasure)
      return (last = undefined)
    const { gaps } = history
    const isSame = last?.index === index && last.gaps === gaps && last.erasure === erasure
    return isSame ? last : (last = { index, gaps, erasure })
  }
}
