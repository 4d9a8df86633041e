import type { Sessions } from '../replica/sessions.ts'
import type { SharedReply } from './pending-command.ts'
import type { LargeResult } from './result-windows.ts'

const maxBytes = 67_108_864

/**
 * Limits the large results that a leader retains after it has sent them. Only a later command acknowledges a result, and one slow
 * call holds that back. The result of a committed command stays in the replicated sessions regardless.
 */
export class SentResults {
  readonly #replies: Sessions<SharedReply>
  /** Oldest first. Some may have been acknowledged. */
  #results: LargeResult[] = []
  #bytes = 0

  constructor(replies: Sessions<SharedReply>) {
    this.#replies = replies
  }

  add(result: LargeResult): void {
    this.#results.push(result)
    this.#bytes += result.bytes
    if (this.#bytes <= maxBytes) return
    // Half of them at once, so that a result costs the same however many are kept.
    const kept: LargeResult[] = []
    this.#bytes = 0
    for (const each of this.#results.toReversed()) {
      const known = this.#replies.recall(each.session, each.sequence)
      if (known.kind !== 'answered') continue
      if (this.#bytes >= maxBytes / 2) known.answer.release()
      else {
        kept.push(each)
        this.#bytes += each.bytes
      }
    }
    this.#results = kept.toReversed()
  }
}
