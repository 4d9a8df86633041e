import type { Logger } from '@quorate/base'
import { LogError } from '@quorate/log'
import { isExhaustion, isShortage, withRemedy } from './disk-errors.ts'

/** Decides what a failed write means for a storage: a shortage passes, and anything else ends its changes. */
export class Faults {
  /** The files may differ from what the kernel shows, so nothing more goes to the catalog. */
  failure: LogError | undefined
  /** Why changes are refused for good. */
  refusal: LogError | undefined
  readonly #path: string
  readonly #logger: Logger
  #lastShortage: unknown

  constructor(path: string, logger: Logger) {
    this.#path = path
    this.#logger = logger
  }

  /** The error for an append while flushes fail. */
  get blockage(): LogError {
    return this.refusal ?? diskFull(this.#lastShortage)
  }

  /** Reports the failure of a write, and returns the error for those who waited for it. */
  readonly explain = (err: unknown): LogError => {
    if (!isShortage(err)) return this.fail(err)
    this.#lastShortage = err
    this.#logger.error(
      { err, reason: withRemedy(err) },
      'the partition storage cannot write; it will try again',
    )
    return diskFull(err)
  }

  explained<Result>(task: () => Promise<Result>): Promise<Result> {
    return task().catch((error: unknown) => Promise.reject(this.explain(error)))
  }

  /** The next start repeats the journal. */
  fail(cause: unknown): LogError {
    return (this.failure ??= this.refuse(cause))
  }

  refuse(cause: unknown): LogError {
    const path = this.#path
    this.#logger.error({ err: cause }, 'the partition storage has failed, and takes no more changes')
    const message = `the partition storage in ${path} has failed: ${withRemedy(cause)}`
    return (this.refusal = new LogError('LOG_FAILED', message, { path }, { cause }))
  }
}

function diskFull(cause: unknown): LogError {
  const condition = isExhaustion(cause) ? 'the process lacks file descriptors or memory' : 'the disk is full'
  return new LogError('LOG_DISK_FULL', `${condition}: ${withRemedy(cause)}`, {}, { cause })
}
