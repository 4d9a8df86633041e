import type { Clock } from '@quorate/base'

/** A sleep that others can end early. A ring while the owner is awake ends its next sleep. */
export class Alarm {
  readonly #clock: Clock
  #wake: (() => void) | undefined
  #hasRung = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  readonly ring = (): void => {
    this.#hasRung = true
    this.#wake?.()
  }

  /** @returns whether it has rung */
  async sleep(ms: number): Promise<boolean> {
    if (!this.#hasRung) {
      const { promise, resolve } = Promise.withResolvers<void>()
      this.#wake = resolve
      await promise.finally(this.#clock.setTimer(ms, resolve))
    }
    const hasRung = this.#hasRung
    this.#hasRung = false
    return hasRung
  }
}
