import { check } from '../checks/violation.ts'

/** Something that the healthy processes must achieve. */
export interface Expectation {
  readonly limitMs: number
  /** What is left to do, if anything. */
  readonly missing: () => string | undefined
  /** Counts the steps that a process with a lasting fault has done for them. Each one restarts the limit, so they must be finite. */
  readonly impairedSteps?: (() => number) | undefined
}

const stepMs = 250

/** Lets the processes `work` until nothing is missing. @throws Violation at the limit */
export async function expectProgress(
  work: (forMs: number) => Promise<void>,
  { limitMs, missing, impairedSteps = () => 0 }: Expectation,
): Promise<void> {
  for (let waitedMs = 0; waitedMs < limitMs && missing() !== undefined;) {
    const before = impairedSteps()
    await work(stepMs)
    waitedMs = impairedSteps() > before ? 0 : waitedMs + stepMs
  }
  check(missing() === undefined, 'a healed majority makes progress', () => missing()!)
}
