import { errorCode, type Logger } from '@quorate/base'
import { NewestValue } from '@quorate/base/internal'
import { closed, stopped } from '../../client/calls/node-errors.ts'
import type { StoreError } from '../../errors.ts'
import type { StoreNode } from '../../assembly/store-node.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import { assertMovable, moveAside } from './move-aside.ts'

/** Dependencies of a {@link NodeSuccession}. */
export interface SuccessionOptions<D extends Definition> {
  /** Opens a node on `path`, or in memory. */
  readonly open: () => Promise<StoreNode<D>>
  readonly path: string | undefined
  readonly logger: Logger
}

type Phase = 'current' | 'reopening' | 'catching-up' | 'ended'

/** Opens the first node of an observer with `onRestore: 'reset'`. @throws what `openStore` throws */
export async function openSuccession<D extends Definition>(
  options: SuccessionOptions<D>,
): Promise<NodeSuccession<D>> {
  if (options.path !== undefined) await assertMovable(options.path)
  const node = await options.open().catch(async (error: unknown) => {
    if (!isReset(error)) throw error
    await discard(error, options)
    return options.open()
  })
  return new NodeSuccession(node, options)
}

/**
 * The nodes of one observer, one after the other. When a node ends with STORE_OBSERVER_RESET, an empty one replaces it. Readers see
 * the new node only once it has caught up, so they never take an empty image for the store's, and offsets never go back.
 */
export class NodeSuccession<D extends Definition> {
  /** In milliseconds since 1970. */
  failedAtMs = 0
  readonly #options: SuccessionOptions<D>
  readonly #phase = new NewestValue<Phase>('current')
  readonly #failed = Promise.withResolvers<Error>()
  readonly #resets = new WeakSet<StoreNode<D>>()
  #newest: StoreNode<D>
  #shown: StoreNode<D>
  #restoredAt = 0
  #reopening: Promise<void> | undefined
  #closing: Promise<void> | undefined
  #failure: StoreError | undefined

  constructor(node: StoreNode<D>, options: SuccessionOptions<D>) {
    this.#options = options
    this.#newest = node
    this.#shown = node
    this.#watch(node)
  }

  /** See `Store.failed`. */
  get failed(): Promise<Error> {
    return this.#failed.promise
  }

  /** STORE_CLOSED, or STORE_FAILED if no node could be opened after a reset. */
  get ended(): StoreError | undefined {
    return this.#closing === undefined ? this.#failure : closed()
  }

  /** It may have ended, or may still be empty. */
  get newest(): StoreNode<D> {
    return this.#newest
  }

  /** The node whose image is the store's. Until its successor has caught up, it is one that was reset. */
  get shown(): StoreNode<D> {
    // A command can resolve before `#catchUp` does, and its caller must see its writes.
    return this.#newest.offset >= this.#restoredAt ? this.#newest : this.#shown
  }

  wasReset(node: StoreNode<D>): boolean {
    return this.#resets.has(node)
  }

  /** Calls `use` with the newest node: at once, unless one is being opened. */
  async withOpen<Result>(use: (node: StoreNode<D>) => Promise<Result>): Promise<Result> {
    while (this.#phase.current === 'reopening') await this.#reopening
    if (this.#resets.has(this.#newest) && this.ended !== undefined) throw this.ended
    return use(this.#newest)
  }

  /** The newest node, unless it has yet to be opened or to catch up. */
  get current(): StoreNode<D> | undefined {
    const phase = this.#phase.current
    const isUsable = phase === 'current' || (phase === 'ended' && this.#shown === this.#newest)
    return isUsable && !this.#resets.has(this.#newest) ? this.#newest : undefined
  }

  /** Waits for {@link current}. @returns undefined if `signal` aborts or the store ends first */
  async caughtUp(signal?: AbortSignal): Promise<StoreNode<D> | undefined> {
    for await (const phase of this.#phase.read(signal))
      if (phase === 'current' || phase === 'ended') return this.current
    return undefined
  }

  /** Waits until `node` is reset. @returns false if `signal` aborts or the store ends first */
  async untilReset(node: StoreNode<D>, signal: AbortSignal): Promise<boolean> {
    for await (const _ of this.#phase.read(signal)) if (this.#resets.has(node)) return true
    return false
  }

  close(): Promise<void> {
    const close = (): Promise<void> => this.#newest.close()
    this.#closing ??= this.#phase.current === 'reopening' ? this.#reopening!.then(close) : close()
    this.#end()
    return this.#closing
  }

  #watch(node: StoreNode<D>): void {
    void node.failed.then((error) => this.#fail(error))
    // The node has subscribed earlier, so it has ended by now, and its readers have not noticed yet.
    void node.parts.ordering.failed.then((error) => {
      if (!isReset(error) || this.ended !== undefined) return
      this.#resets.add(node)
      this.#shown = this.shown
      this.#restoredAt = error.details['restoredAt'] as number
      this.#phase.set('reopening')
      this.#reopening = this.#reopen(node, error).catch((cause: unknown) => {
        const err = cause as Error
        this.#options.logger.error({ err, code: 'STORE_FAILED' }, `the store stops: ${err.message}`)
        this.#fail(err)
      })
    })
  }

  async #reopen(old: StoreNode<D>, reset: StoreError): Promise<void> {
    await old.close()
    await discard(reset, this.#options)
    if (this.ended !== undefined) return
    const node = await this.#options.open()
    this.#newest = node
    this.#phase.set('catching-up')
    this.#watch(node)
    void this.#catchUp(node)
  }

  async #catchUp(node: StoreNode<D>): Promise<void> {
    for (;;) {
      try {
        await node.confirm()
        break
      } catch (error) {
        // The node lists the lack of a leader as a problem. Any other error means that it has ended.
        if (errorCode(error) !== 'STORE_NO_LEADER') return
      }
    }
    if (this.#resets.has(node)) return
    this.#shown = node
    this.#phase.set('current')
  }

  #fail(error: Error): void {
    if (this.ended !== undefined) return
    this.#failure = stopped(error)
    this.failedAtMs = Math.floor(this.#newest.parts.clock.wallTime())
    this.#end()
    this.#failed.resolve(error)
  }

  #end(): void {
    this.#phase.set('ended')
    this.#phase.close()
  }
}

function isReset(error: unknown): error is StoreError {
  return errorCode(error) === 'STORE_OBSERVER_RESET'
}

/** Gives up the copy of a node that has closed. */
async function discard(
  { code, message, details }: StoreError,
  { path, logger }: Pick<SuccessionOptions<never>, 'path' | 'logger'>,
): Promise<void> {
  if (path === undefined) return logger.warn({ code, ...details }, message)
  await moveAside(path, details['restoredAt'] as number, (movedTo) =>
    logger.warn(
      { code, ...details, path, movedTo },
      `${message}. Its directory moves to ${movedTo}, and may hold the last copy of lost writes. No purge reaches it, so delete it when you no longer need it`,
    ),
  )
}
