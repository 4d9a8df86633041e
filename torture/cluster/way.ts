/**
 * One direction between two nodes. Nothing arrives while it is cut, and everything does afterwards, as with TCP's
 * retransmission.
 */
export class Way {
  #cuts = 0
  #healed = Promise.withResolvers<void>()

  get isCut(): boolean {
    return this.#cuts > 0
  }

  /** @returns heals it, unless others cut it too */
  cut(): () => void {
    this.#cuts += 1
    let isOver = false
    return () => {
      if (isOver) return
      isOver = true
      this.#cuts -= 1
      if (this.isCut) return
      this.#healed.resolve()
      this.#healed = Promise.withResolvers()
    }
  }

  /** Resolves at once, or when it is not cut any more. */
  async whole(): Promise<void> {
    while (this.isCut) await this.#healed.promise
  }
}
