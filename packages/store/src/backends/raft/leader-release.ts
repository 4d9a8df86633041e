import type { Cancel, Clock } from '@quorate/base'
import { unsupportedRelease } from '@quorate/transport/internal'
import type { Trouble } from '../../problems/problem.ts'

const retryMs = 1_000

/** Finds out whether the leader runs a release before 0.13. A follower can replicate from such a leader, but cannot send it a command. */
export class LeaderRelease {
  trouble: Trouble | undefined
  readonly #isOlder: ((id: number) => Promise<boolean>) | undefined
  readonly #clock: Clock
  /** Identifies the latest check. */
  #current = {}
  #cancel: Cancel | undefined

  /** @param isOlder - absent on a node without peers */
  constructor(isOlder: ((id: number) => Promise<boolean>) | undefined, clock: Clock) {
    this.#isOlder = isOlder
    this.#clock = clock
  }

  /** Call it at each change of leader. One response holds until then, because a process that is upgraded ends its term. */
  check(nodeId: number | undefined): void {
    const current = (this.#current = {})
    this.#cancel?.()
    this.trouble = undefined
    if (nodeId === undefined) return
    this.#isOlder?.(nodeId).then(
      (isOlder) => {
        if (!isOlder || current !== this.#current) return
        const { message } = unsupportedRelease(`the leader, node ${nodeId},`)
        this.trouble = {
          code: 'STORE_UPGRADE_PENDING',
          message,
          details: { reason: 'older-release', nodeId },
        }
      },
      // STORE_NO_LEADER reports a leader that does not respond.
      () => {
        if (current === this.#current) this.#cancel = this.#clock.setTimer(retryMs, () => this.check(nodeId))
      },
    )
  }
}
