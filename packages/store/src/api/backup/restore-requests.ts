import { setMaxListeners } from 'node:events'
import { backoffMs, errorCode, sleep } from '@quorate/base'
import type { StoreError } from '../../errors.ts'
import type { ValidOptions } from '../open/options.ts'

type Ports = Pick<ValidOptions, 'clock' | 'random' | 'logger'> & { readonly signal: AbortSignal | undefined }

const backoff = { minMs: 100, maxMs: 2_000 }
const warningIntervalMs = 10_000
/** Errors of a directory that waiting does not correct. */
const lastingCodes: ReadonlySet<unknown> = new Set(['EACCES', 'EISDIR', 'ENOTDIR', 'EPERM'])

/** Repeats the failed requests of one restore. Disposing of it cancels the reads that are still in flight. */
export class RestoreRequests implements Disposable {
  readonly signal: AbortSignal
  readonly #ended = new AbortController()
  readonly #retryMs: number
  readonly #ports: Ports
  #warnedAtMs = -Infinity

  constructor(retryMs: number, ports: Ports) {
    this.#retryMs = retryMs
    this.#ports = ports
    this.signal = AbortSignal.any([this.#ended.signal, ...(ports.signal ? [ports.signal] : [])])
    setMaxListeners(0, this.signal)
  }

  /** Is called at the first failure of a request. The result waits for the next attempt, or throws the failure. */
  retries(): (failure: StoreError) => Promise<void> {
    const { clock, random, logger } = this.#ports
    const deadlineMs = clock.now() + this.#retryMs
    let attempt = 0
    return async (err) => {
      const { isTransient } = Object(err.cause) as { readonly isTransient?: unknown }
      if (isTransient === false || lastingCodes.has(errorCode(err.cause)) || clock.now() >= deadlineMs)
        throw err
      if (clock.now() - this.#warnedAtMs >= warningIntervalMs) {
        this.#warnedAtMs = clock.now()
        logger.warn({ code: err.code, err }, `${err.message}; retrying`)
      }
      await sleep(clock, backoffMs(attempt++, random, backoff), this.signal)
    }
  }

  [Symbol.dispose](): void {
    this.#ended.abort()
  }
}
