import { errorCode, type Logger } from '@quorate/base'
import { errorMessage } from '@quorate/base/internal'
import type { StoreError } from '../errors.ts'
import { closed, stopped } from '../client/calls/node-errors.ts'

/** Dependencies of a {@link NodeLifetime}. */
export interface NodeLifetimeOptions {
  readonly logger: Logger
  /** Stops all work at once. It is called once, with the error for the calls in flight. */
  readonly onEnd: (why: StoreError) => void
  /** Called after `onEnd`, if an error ends the node. */
  readonly onFailure: (reason: Error) => void
  /** Called after `onEnd`, in place of `onFailure`, for STORE_OBSERVER_RESET. */
  readonly onReset: (why: StoreError) => void
  /** Releases the node's resources, after `onEnd`. */
  readonly release: () => Promise<void>
}

/** Ends a node once, when it is closed or fails. */
export class NodeLifetime {
  readonly #options: NodeLifetimeOptions
  readonly #failed = Promise.withResolvers<Error>()
  #closing: Promise<void> | undefined
  #ended: StoreError | undefined

  constructor(options: NodeLifetimeOptions) {
    this.#options = options
  }

  /** Resolves with the reason of {@link fail}. */
  get failed(): Promise<Error> {
    return this.#failed.promise
  }

  /** The error for every call after the store has closed or failed. */
  get ended(): StoreError | undefined {
    return this.#ended
  }

  /** @throws STORE_CLOSED, STORE_FAILED */
  assertOpen(): void {
    if (this.#ended !== undefined) throw this.#ended
  }

  close(): Promise<void> {
    return (this.#closing ??= this.#close())
  }

  /** Stops the store after an unrecoverable error. */
  fail(reason: Error): void {
    if (this.#closing !== undefined) return
    // Another node takes the place of this one, so the store has not failed. Its owner awaits `close`.
    if (errorCode(reason) === 'STORE_OBSERVER_RESET') {
      this.#end(reason as StoreError)
      this.#options.onReset(reason as StoreError)
      return void this.close().catch(() => undefined)
    }
    const { logger } = this.#options
    const code = errorCode(reason)
    logger.error({ err: reason, code }, `the store stops: ${errorMessage(reason)}`)
    // The default logger drops other codes, and the store must not stop in silence.
    if (code?.startsWith('STORE_') !== true) logger.warn({ code: 'STORE_FAILED' }, stopped(reason).message)
    this.#end(stopped(reason))
    this.#options.onFailure(reason)
    this.#failed.resolve(reason)
    // `close` returns the same promise, and so reports its failure.
    this.close().catch(() => undefined)
  }

  async #close(): Promise<void> {
    this.#end(closed())
    await this.#options.release()
  }

  #end(why: StoreError): void {
    if (this.#ended !== undefined) return
    this.#ended = why
    this.#options.onEnd(why)
  }
}
