import { isInstance, NewestValue } from '@quorate/base/internal'
import type { ChangesOptions } from './change.ts'
import type { ChangeFeed, SharedStart } from './change-feed.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import { StoreError } from '../../errors.ts'
import type { State } from '../../state-machine/image/state.ts'
import { ChainedReader } from './chained-reader.ts'
import type { ChangeReader, Following, InternalReader } from './following.ts'
import type { RetryPorts } from '../../problems/retry.ts'

/** Dependencies of a chain of readers. */
export interface ReaderChainOptions<D extends Definition> extends RetryPorts {
  readonly feed: ChangeFeed<D>
  readonly newest: NewestValue<State>
  readonly onFailure: (reader: string, offset: number, error: unknown) => void
}

/** Gives changes to one reader after the other. */
export class ReaderChain<D extends Definition> implements Following {
  readonly #stop = new AbortController()
  readonly #readers: readonly ChainedReader[]
  /** Where the last of them is. */
  readonly #offset = new NewestValue(-1)
  readonly #ended: Promise<void>

  /** @throws TypeError for readers that are none, or share a name */
  constructor(
    { feed, newest, onFailure, clock, random, logger, problems }: ReaderChainOptions<D>,
    readers: readonly ChangeReader<D>[],
    { signal: given, after, readLog = true }: ChangesOptions,
  ) {
    const own = this.#stop.signal
    const signal = given === undefined ? own : AbortSignal.any([given, own])
    const shared: SharedStart = {}
    this.#readers = checked(readers).map(
      ({ name, read, startsSlowly }) =>
        new ChainedReader({
          name,
          startsSlowly,
          clock,
          random,
          logger,
          problems,
          signal,
          ended: feed.ended,
          start: feed.resume(after),
          read: async (last, newest) => {
            const pending = feed.next(last, newest, { signal, readLog }, shared)
            const { change, state } = isInstance(pending, Promise) ? await pending : pending
            signal.throwIfAborted()
            await read(change, { signal })
            return state
          },
          onDealt: () => {
            const reached = Math.min(...this.#readers.map(({ offset }) => offset))
            if (reached >= 0) shared.state = undefined
            this.#offset.set(reached)
          },
          onFailure: (offset, error) => onFailure(name, offset, error),
        }),
    )
    this.#ended = this.#run(newest, signal)
  }

  async reached(offset: number, { signal }: { readonly signal?: AbortSignal } = {}): Promise<void> {
    if (this.#readers.length === 0) return
    for await (const reached of this.#offset.read(signal)) if (reached >= offset) return
    signal?.throwIfAborted()
    throw new StoreError('STORE_CLOSED', `the subscription ended before its readers reached offset ${offset}`)
  }

  close(): Promise<void> {
    this.#stop.abort()
    return this.#ended
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #run(newest: NewestValue<State>, signal: AbortSignal): Promise<void> {
    const reading = this.#readers.map((reader, index) => reader.run(this.#readers[index + 1]))
    const [first] = this.#readers
    for await (const state of newest.read(signal)) first?.put(state)
    first?.end()
    await Promise.all(reading)
    this.#offset.close()
  }
}

/** The readers as they are now: the list and what is in it are the caller's. */
function checked<D extends Definition>(readers: readonly InternalReader<D>[]): Required<InternalReader<D>>[] {
  const names = new Set<string>()
  return readers.map((reader) => {
    const { name, read, startsSlowly = false } = reader
    if (typeof name !== 'string' || typeof read !== 'function')
      throw new TypeError('follow: each reader needs a `name` and a `read` function')
    if (names.has(name)) throw new TypeError(`follow: two readers are called '${name}'`)
    names.add(name)
    return { name, read: read.bind(reader), startsSlowly }
  })
}
