/** One direction of a network path. While it is cut, bytes are held; they arrive afterwards, as with TCP's retransmission. */
export class Direction {
  #cuts = 0
  #healed = Promise.withResolvers<void>()

  get isCut(): boolean {
    return this.#cuts > 0
  }

  /** @returns a function that undoes this cut; other cuts remain */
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

  /** Resolves when no cut remains. */
  async whole(): Promise<void> {
    while (this.isCut) await this.#healed.promise
  }
}
