import { Refusal } from '@quorate/store'
import type { CoordinationStore } from '../coordination-store.ts'
import type { OpenedSession, SessionRequests } from '../session/session.ts'

/** The requests of the session that holds an instance's locks. */
export class LockSession implements SessionRequests {
  /** The instance's description, for the next session. */
  info: unknown
  readonly #store: CoordinationStore
  readonly #instance: string
  readonly #timeoutMs: number
  #openings = 0

  constructor(store: CoordinationStore, instance: string, timeoutMs: number, info: unknown) {
    this.#store = store
    this.#instance = instance
    this.#timeoutMs = timeoutMs
    this.info = info
  }

  async open(): Promise<OpenedSession | Refusal> {
    const timeoutMs = this.#timeoutMs
    this.#openings += 1
    const opening = { instance: this.#instance, opening: this.#openings, timeoutMs, info: this.info }
    const id = await this.#store.attempt.open(opening)
    return id instanceof Refusal ? id : { id, timeoutMs }
  }

  renew(id: number): Promise<unknown> {
    return this.#store.attempt.renew({ id })
  }
}
