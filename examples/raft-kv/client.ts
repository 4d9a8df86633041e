import { Agent, request, type IncomingMessage } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'

/** The outcome of a call. Only `unknown` is indeterminate: the write may have been applied, or may still be. */
export type Outcome =
  | { readonly is: 'done'; readonly value?: string; readonly revision?: number }
  /** The condition failed when the write was applied: the key was at `revision`, or absent. */
  | { readonly is: 'conflict'; readonly revision?: number }
  | { readonly is: 'refused'; readonly why: string }
  | { readonly is: 'unknown'; readonly why: string }

/** The condition of a write: the revision the key must be at, or `null` if it must be absent. */
export type Expected = number | null

/** The place of a write in a session. Sequences start at 1 and are consecutive. */
export interface Session {
  readonly id: number
  readonly sequence: number
}

/** The addresses and timeouts of a client. */
export interface ClientOptions {
  /** Where the nodes serve HTTP, as `host:port`. */
  readonly addresses: readonly string[]
  /** Milliseconds to wait for one node's response. @default 1_000 */
  readonly attemptTimeoutMs?: number
  /** Milliseconds during which a call that was certainly not executed is retried. @default 5_000 */
  readonly callTimeoutMs?: number
}

/** Pause before the next node is tried, so that retries do not disturb an election. */
const retryMs = 10

/** How long to avoid a node that timed out, even if others name it as the leader: each attempt would cost a timeout. */
const suspicionMs = 3_000

/** A response, or the reason why there was none. */
type Attempt =
  | { readonly status: number; readonly headers: IncomingMessage['headers']; readonly body: string }
  | { readonly status: undefined; readonly sent: boolean; readonly silent: boolean; readonly why: string }

/** A client of the store. It finds the leader, and retries a write that may have been executed only in a session. */
export class KeyValueClient {
  readonly #addresses: readonly string[]
  readonly #attemptTimeoutMs: number
  readonly #callTimeoutMs: number
  readonly #agent = new Agent({ keepAlive: true })
  readonly #suspects = new Map<string, number>()
  #preferred: string

  constructor({ addresses, attemptTimeoutMs = 1_000, callTimeoutMs = 5_000 }: ClientOptions) {
    const [first] = addresses
    if (first === undefined) throw new TypeError('a client needs the address of a node')
    this.#addresses = addresses
    this.#attemptTimeoutMs = attemptTimeoutMs
    this.#callTimeoutMs = callTimeoutMs
    this.#preferred = first
  }

  /** A linearizable read of `key` on any node. `done` without a value means that it is absent. Never `unknown` or `conflict`. */
  get(key: string): Promise<Outcome> {
    return this.#call('GET', pathOf(key))
  }

  put(key: string, value: string, expected?: Expected): Promise<Outcome> {
    return this.#call('PUT', pathOf(key), conditionOf(expected), value)
  }

  delete(key: string, expected?: Expected): Promise<Outcome> {
    return this.#call('DELETE', pathOf(key), conditionOf(expected))
  }

  /** @returns the id of a new session @throws if no leader has opened one in time */
  async openSession(): Promise<number> {
    const outcome = await this.#call('POST', '/sessions')
    if (outcome.is !== 'done') throw new Error(`cannot open a session: ${JSON.stringify(outcome)}`)
    return Number(outcome.value)
  }

  /** Adds 1 to the value of `key` once, however often it is called with this `session`. `done` has the new value. */
  increment(key: string, { id, sequence }: Session): Promise<Outcome> {
    return this.#call('POST', pathOf(key), { session: `${id}/${sequence}` })
  }

  close(): void {
    this.#agent.destroy()
  }

  async #call(
    method: string,
    path: string,
    headers: Record<string, string> = {},
    body?: string,
  ): Promise<Outcome> {
    let doubt: Outcome | undefined
    const giveUpMs = performance.now() + this.#callTimeoutMs
    for (;;) {
      const address = this.#preferred
      const attempt = await this.#attempt(address, method, path, headers, body)
      const outcome = outcomeOf(attempt, method)
      if (attempt.status !== undefined) this.#suspects.delete(address)
      else if (attempt.silent) this.#suspects.set(address, performance.now() + suspicionMs)
      if (outcome?.is === 'done' || outcome?.is === 'conflict') return outcome
      const named = attempt.status === 307 ? new URL(attempt.headers.location ?? '').host : undefined
      this.#preferred = this.#next(address, named)
      // A POST has a session or opens one, so it is safe to repeat. A later refusal says nothing about the earlier attempt.
      const isLost = attempt.status === undefined || attempt.status === 504
      if (outcome !== undefined && isLost && method === 'POST') doubt = outcome
      else if (outcome !== undefined) return doubt ?? outcome
      if (performance.now() > giveUpMs)
        return doubt ?? { is: 'refused', why: 'no node accepted the request in time' }
      if (this.#preferred !== named) await delay(retryMs)
    }
  }

  /** The named leader, or else the node after `from`. It avoids nodes that timed out, if possible. */
  #next(from: string, named: string | undefined): string {
    const position = this.#addresses.indexOf(from) + 1
    const others = [...this.#addresses.slice(position), ...this.#addresses.slice(0, position)]
    const isSuspect = (address: string): boolean => (this.#suspects.get(address) ?? 0) > performance.now()
    const candidates = named === undefined ? others : [named, ...others]
    return candidates.find((address) => !isSuspect(address)) ?? others[0]!
  }

  #attempt(
    address: string,
    method: string,
    path: string,
    headers: Record<string, string>,
    body: string | undefined,
  ): Promise<Attempt> {
    const { promise, resolve } = Promise.withResolvers<Attempt>()
    const call = request(`http://${address}${path}`, { method, headers, agent: this.#agent })
    let silent = false
    const timer = setTimeout(() => {
      silent = true
      call.destroy(new Error('no response in time'))
    }, this.#attemptTimeoutMs)
    let connected = false
    call.once('socket', (socket) => {
      if (socket.connecting) socket.once('connect', () => (connected = true))
      else connected = true
    })
    const fail = (error: Error): void =>
      resolve({ status: undefined, sent: connected, silent, why: error.message })
    call.once('error', fail)
    call.once('response', (response) => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.once('error', fail)
      response.once('end', () =>
        resolve({
          status: response.statusCode!,
          headers: response.headers,
          body: Buffer.concat(chunks).toString(),
        }),
      )
    })
    call.end(body)
    return promise.finally(() => clearTimeout(timer))
  }
}

function pathOf(key: string): string {
  return `/keys/${encodeURIComponent(key)}`
}

function conditionOf(expected: Expected | undefined): Record<string, string> {
  if (expected === undefined) return {}
  return expected === null ? { 'if-none-match': '*' } : { 'if-match': `"${expected}"` }
}

/** @returns `undefined` if the call was certainly not executed and may be retried */
function outcomeOf(attempt: Attempt, method: string): Outcome | undefined {
  if (attempt.status === undefined) {
    return attempt.sent && method !== 'GET' ? { is: 'unknown', why: attempt.why } : undefined
  }
  const revision =
    attempt.headers.etag === undefined ? {} : { revision: Number(attempt.headers.etag.slice(1, -1)) }
  switch (attempt.status) {
    case 200:
      return {
        is: 'done',
        ...(method === 'GET' || method === 'POST' ? { value: attempt.body } : {}),
        ...revision,
      }
    case 404:
      return { is: 'done' }
    case 412:
      return { is: 'conflict', ...revision }
    case 409:
    case 410:
    case 504:
      return { is: 'unknown', why: attempt.body }
    case 307:
    case 503:
      return undefined
    default:
      return { is: 'refused', why: `${attempt.status} ${attempt.body}` }
  }
}
