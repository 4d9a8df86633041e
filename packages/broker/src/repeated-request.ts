import { type Cancel, type Clock, errorCode, type Logger } from '@quorate/base'

const repeatMs = 500

/** Sends a request to the controller when it is woken, and repeats it until it succeeds. One is in flight at a time. */
export class RepeatedRequest {
  readonly #send: () => Promise<boolean | void>
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #purpose: string
  #cancel: Cancel | undefined
  #isSending = false
  #isWoken = false
  #isClosed = false

  /** @param send - resolves with true to be repeated although it succeeded */
  constructor(
    send: () => Promise<boolean | void>,
    { clock, logger }: { clock: Clock; logger: Logger },
    purpose: string = 'report the state of replicas to the controller',
  ) {
    this.#purpose = purpose
    this.#send = send
    this.#clock = clock
    this.#logger = logger
  }

  wake(): void {
    if (this.#isWoken) return
    this.#isWoken = true
    if (!this.#isSending) this.#schedule(0)
  }

  /** The response to a request in flight is ignored. */
  close(): void {
    this.#isClosed = true
    this.#cancel?.()
  }

  #schedule(delayMs: number): void {
    this.#cancel?.()
    if (!this.#isClosed) this.#cancel = this.#clock.setTimer(delayMs, () => void this.#run())
  }

  async #run(): Promise<void> {
    this.#isSending = true
    this.#isWoken = false
    const isRepeated = await this.#send().catch((err: unknown) => {
      if (!this.#isClosed)
        this.#logger.warn({ code: errorCode(err), err }, `cannot ${this.#purpose}, retrying`)
      return true
    })
    this.#isSending = false
    if (isRepeated === true || this.#isWoken) this.#schedule(isRepeated === true ? repeatMs : 0)
  }
}
