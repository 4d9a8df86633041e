/** Work that yields every few milliseconds, so that a command can let others run. */
export type Steps<Result = void> = Generator<void, Result, undefined>

/** A unit is about the work of comparing one replica. Counting work instead of time keeps simulations deterministic. */
const unitsInStep = 100_000
/** Unpacking one partition. */
export const readUnits = 40

/** Tells work when to yield. */
export class Budget {
  #spent = 0

  /** @returns whether the step is over */
  spend(units: number): boolean {
    this.#spent += units
    if (this.#spent < unitsInStep) return false
    this.#spent = 0
    return true
  }
}

/** Runs all steps at once. */
export function finish<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
  }
}
