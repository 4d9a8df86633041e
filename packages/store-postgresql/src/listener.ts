import { setMaxListeners } from 'node:events'
import { raceSignal } from '@quorate/base/internal'
import { Deadline } from './deadline.ts'
import { connect, type PostgresqlClient, type PostgresqlPool } from './pool.ts'

/**
 * Makes a backend that waits for a lock notice that its client has left. PostgreSQL has the setting since version 14, except on
 * Windows.
 */
const checkClient = `do $$ begin set client_connection_check_interval = 500; exception when others then null; end $$`

/** Milliseconds that the listener waits for its connection before it reports a failure and tries again. */
const connectTimeoutMs = 30_000

/** Exclusive use of the listening connection. */
export interface Turn {
  readonly client: PostgresqlClient
  /** Ends the turn. An error closes the connection, and every subscriber reconnects. */
  readonly end: (error?: Error) => void
}

/** Stores on one pool share a listener, so that they keep one connection between them. */
const listeners = new WeakMap<PostgresqlPool, Listener>()

/** The open listener of `pool`, if it has one. */
export function listenerOf(pool: PostgresqlPool): Listener | undefined {
  return listeners.get(pool)
}

/** Subscribes to `channel` until `signal` aborts. @throws when the connection is lost */
export function listen(
  pool: PostgresqlPool,
  channel: string,
  subscriber: Subscriber,
  { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal: AbortSignal },
): Promise<void> {
  return listeners
    .getOrInsertComputed(pool, () => new Listener(pool, timeoutMs))
    .subscribe(channel, subscriber, timeoutMs, signal)
}

/** Receives the payload of each notification, and `undefined` when the subscription starts. */
export type Subscriber = (payload: string | undefined) => void

/**
 * The connection that receives notifications. It also runs appends and reads, one at a time, so that a store keeps working while
 * the application holds every other connection of the pool.
 */
export class Listener {
  readonly #pool: PostgresqlPool
  readonly #subscriptions = new Set<{ readonly channel: string; readonly subscriber: Subscriber }>()
  readonly #closed = new AbortController()
  readonly #waiting = new Set<(turn: Turn) => void>()
  #client: PostgresqlClient | undefined
  #isBusy = true

  constructor(pool: PostgresqlPool, timeoutMs: number) {
    this.#pool = pool
    setMaxListeners(0, this.#closed.signal)
    this.#connect(timeoutMs).catch((error: unknown) => this.#close(error as Error))
  }

  /** Calls `onTurn` when the connection is free, which may be at once or never. @returns a function that leaves the queue */
  enqueue(onTurn: (turn: Turn) => void): () => void {
    this.#waiting.add(onTurn)
    this.#next()
    return () => void this.#waiting.delete(onTurn)
  }

  async subscribe(
    channel: string,
    subscriber: Subscriber,
    timeoutMs: number,
    signal: AbortSignal,
  ): Promise<void> {
    const subscription = { channel, subscriber }
    this.#subscriptions.add(subscription)
    const { promise: ended, resolve } = Promise.withResolvers<void>()
    const end = (): void => resolve()
    for (const each of [signal, this.#closed.signal]) each.addEventListener('abort', end)
    this.#run(`listen "${channel}"`, timeoutMs, () => subscriber(undefined))
    if (!signal.aborted) await ended
    for (const each of [signal, this.#closed.signal]) each.removeEventListener('abort', end)
    this.#subscriptions.delete(subscription)
    if (!signal.aborted) throw this.#closed.signal.reason as Error
    if (this.#subscriptions.size === 0) this.#close(new Error('the last store on the pool was closed'))
    else if (![...this.#subscriptions].some((other) => other.channel === channel))
      this.#run(`unlisten "${channel}"`, timeoutMs)
  }

  async #connect(timeoutMs: number): Promise<void> {
    const connecting = connect(this.#pool, (error) => this.#close(error)).then((client) =>
      this.#adopt(client),
    )
    // The listener may wait long for a busy pool, because no caller waits for it.
    await new Deadline(connectTimeoutMs).race(
      raceSignal(connecting, this.#closed.signal),
      'free connection in the pool',
    )
    if (this.#client === undefined) return
    await new Deadline(timeoutMs).race(this.#client.query({ text: checkClient }), 'response')
    this.#isBusy = false
    this.#next()
  }

  #adopt(client: PostgresqlClient): void {
    if (this.#closed.signal.aborted) return client.release(true)
    this.#client = client
    client.on('end', () => this.#close(new Error('PostgreSQL closed the connection')))
    client.on('notification', ({ channel, payload = '' }) => {
      for (const each of this.#subscriptions)
        if (channel === undefined || channel === each.channel) each.subscriber(payload)
    })
  }

  #run(text: string, timeoutMs: number, onDone?: () => void): void {
    this.enqueue(({ client, end }) => {
      void new Deadline(timeoutMs).race(client.query({ text }), 'response').then(() => {
        end()
        onDone?.()
      }, end)
    })
  }

  #next(): void {
    const [onTurn] = this.#waiting
    const client = this.#client
    if (this.#isBusy || client === undefined || onTurn === undefined) return
    this.#waiting.delete(onTurn)
    this.#isBusy = true
    const end = (error?: Error): void => {
      if (error !== undefined) return this.#close(error)
      this.#isBusy = false
      this.#next()
    }
    onTurn({ client, end })
  }

  #close(reason: Error): void {
    if (this.#closed.signal.aborted) return
    listeners.delete(this.#pool)
    this.#closed.abort(reason)
    const client = this.#client
    this.#client = undefined
    // A connection that has run LISTEN must not return to the pool.
    client?.release(true)
  }
}
