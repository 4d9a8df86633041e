import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'

/** How long and how often to poll. */
export interface PollOptions {
  /** @default 120_000 */
  readonly timeoutMs?: number
  /** The pause between polls is a tenth of the time waited so far, up to this. @default 20; 200 for `eventually` */
  readonly maxPauseMs?: number
}

/** Polls until `condition` is truthy. @throws the condition's error, or an Error that quotes the condition at the deadline */
export async function until(condition: () => unknown, options: PollOptions = {}): Promise<void> {
  if (!(await poll(condition, options))) throw new Error(`timed out waiting until ${String(condition)}`)
}

/** Like {@link until}, but an error counts as false. @throws Error at the deadline, with the last error as its cause */
export async function eventually(
  what: string,
  condition: () => unknown,
  options: PollOptions = {},
): Promise<void> {
  let cause: unknown
  const attempt = async (): Promise<unknown> => {
    try {
      return await condition()
    } catch (error) {
      cause = error
      return false
    }
  }
  if (!(await poll(attempt, { maxPauseMs: 200, ...options })))
    throw new Error(`timed out waiting until ${what}`, { cause })
}

async function poll(
  condition: () => unknown,
  { timeoutMs = 120_000, maxPauseMs = 20 }: PollOptions,
): Promise<boolean> {
  const startMs = performance.now()
  while (!(await condition())) {
    const waitedMs = performance.now() - startMs
    if (waitedMs > timeoutMs) return false
    await (waitedMs < 10 ? nextTurn() : sleep(Math.min(waitedMs / 10, maxPauseMs)))
  }
  return true
}
