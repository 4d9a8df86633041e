import type { Sessions } from '../replica/sessions.ts'
import type { SharedReply } from './pending-command.ts'
import type { LargeResult } from './result-windows.ts'

/**
 * Limits the large results that a leader retains after it has sent them. Only a later command acknowledges a result, and one slow
 * call holds that back. The result of a committed command stays in the replicated sessions regardless.
 */
export class SentResults {
  readonly #replies: Sessions<SharedReply>
  readonly #maxBytes: number
  /** Oldest first. Some may have been acknowledged. */
  #results: LargeResult[] = []
  #bytes = 0

  constructor(replies: Sessions<SharedReply>, maxBytes: number) {
    this.#maxBytes = maxBytes
    this.#replies = replies
  }

  add(result: LargeResult): void {
    this.#results.push(result)
    this.#bytes += result.bytes
    if (this.#bytes <= this.#maxBytes) return
    // Half of them at once, so that a result costs the same however many are kept.
    const kept: LargeResult[] = []
    this.#bytes = 0
    for (const each of this.#results.toReversed()) {
      const known = this.#replies.recall(each.session, each.sequence)
      if (known.kind !== 'answered') continue
      if (this.#bytes >= this.#maxBytes / 2) known.answer.release()
      else {
        kept.push(each)
        this.#bytes += each.bytes
      }
    }
    this.#results = kept.toReversed()
  }
}
