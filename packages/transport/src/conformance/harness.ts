import assert from 'node:assert/strict'
import { afterOthers } from '@quorate/base/internal'
import { TransportError } from '../errors.ts'
import type { TransportErrorCode } from '../errors.ts'
import type { Address, Connection, Listener, ListenOptions, RequestHandler, Transport } from '../transport.ts'

/** Injects network faults. */
export interface Faults {
  /** Resets the existing connections. Both ends notice by their next frame at the latest. */
  reset(): void | Promise<void>
  /** Silently drops all frames in both directions from now on. */
  silence(): void | Promise<void>
}

/** A transport under test, new for each scenario. */
export interface TransportUnderTest {
  readonly transport: Transport
  /** The frame limit that it enforces, whether or not it states one. A small one, such as 1 MiB, keeps the suite quick. */
  readonly maxFrameBytes: number
  /** Returns an unused address, a different one on each call. */
  readonly address: () => Address | Promise<Address>
  /** A second transport that reaches the first one's listeners and has at least twice its frame limit. */
  readonly generous?: Transport
  /** Injects faults into its network. */
  readonly faults?: Faults
  /** Called after the scenario, whether it passed or failed. */
  readonly teardown: () => void | Promise<void>
}

/** Optional features of a transport. A scenario that needs an unsupported one is skipped. */
export interface TransportSupports {
  /** The transport replaces port 0 with a free port, and reports the address. @default false */
  readonly ephemeralAddress?: boolean
  /** `create` gives a `generous` transport. @default false */
  readonly generous?: boolean
  /** `create` gives `faults`. @default false */
  readonly faults?: boolean
  /** Both sides are authenticated, and each learns the other's identity. @default false */
  readonly identity?: boolean
}

/** One rule of the port. */
export interface Scenario {
  readonly name: string
  readonly needs?: keyof TransportSupports
  run(harness: Harness): Promise<void>
}

/** A transport under test that closes what a scenario opened. */
export class Harness {
  readonly underTest: TransportUnderTest
  readonly #opened: (Listener | Connection)[] = []

  constructor(underTest: TransportUnderTest) {
    this.underTest = underTest
  }

  async listen(handler: RequestHandler, options?: ListenOptions): Promise<Listener> {
    const { transport, address } = this.underTest
    const listener = await transport.listen(await address(), handler, options)
    this.#opened.push(listener)
    return listener
  }

  async connect({ address }: Listener, transport = this.underTest.transport): Promise<Connection> {
    const connection = await transport.connect(address)
    this.#opened.push(connection)
    return connection
  }

  /** A listener with `handler` and one connection to it. */
  async pair(handler: RequestHandler): Promise<{ listener: Listener; connection: Connection }> {
    const listener = await this.listen(handler)
    return { listener, connection: await this.connect(listener) }
  }

  async close(): Promise<void> {
    for (const resource of this.#opened.toReversed()) await resource.close()
    await this.underTest.teardown()
  }
}

/** Responds with the request. */
export const echo: RequestHandler = async (frame) => frame

/** Never responds, and stops when its signal aborts. */
export const silence: RequestHandler = (_, { signal }) =>
  new Promise((_, reject) => {
    const abort = (): void => reject(signal.reason as Error)
    if (signal.aborted) abort()
    signal.addEventListener('abort', abort, { once: true })
  })

/** A handler that calls `answer`, and a promise of its first call. */
export function observed(answer: RequestHandler): { handler: RequestHandler; called: Promise<AbortSignal> } {
  const { promise, resolve } = Promise.withResolvers<AbortSignal>()
  return {
    called: promise,
    handler: (frame, context) => {
      resolve(context.signal)
      return answer(frame, context)
    },
  }
}

/** Asserts that `promise` rejects with a TransportError of `code`. */
export async function rejectsWith(code: TransportErrorCode, promise: Promise<unknown>): Promise<void> {
  await assert.rejects(promise, (error) => {
    assert.ok(error instanceof TransportError, `a TransportError, not ${String(error)}`)
    assert.equal(error.code, code)
    return true
  })
}

/** Resolves once `signal` is aborted. */
export function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve()
    signal.addEventListener('abort', () => resolve(), { once: true })
  })
}

/** Lets the event loop run for a few ticks. */
export async function turns(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await afterOthers()
}

/** Bytes that vary by position, so that reordering is detected. */
export function pattern(length: number, seed = 0): Uint8Array {
  const bytes = new Uint8Array(length)
  for (let i = 0; i < length; i++) bytes[i] = (i * 31 + (i >>> 8) + seed) & 0xff
  return bytes
}
