import { errorCode } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import { StoreError } from '../../../errors.ts'
import { Retry, type RetryPolicy, type RetryPorts } from '../../../problems/retry.ts'
import type { TableHandler } from '../../../state-machine/parts/table-handler.ts'
import { ChosenRows } from './chosen-rows.ts'
import type { ClientChange, ClientChangesOptions } from './client-change.ts'
import { RemoteSession } from './remote-session.ts'
import { watchOpening } from './watch-opening.ts'

/** Dependencies of {@link ClientChanges}. */
export interface ClientChangesPorts extends RetryPorts {
  readonly tables: readonly TableHandler[]
  /** The addresses of the nodes. Its owner may change the list. */
  readonly places: readonly string[]
  /**
   * Sends a message to one node.
   *
   * @param verifies - also checks that the node is one of this store, and learns the other nodes from it
   * @throws STORE_UNREACHABLE, and the lasting errors of `SteadyNode.ask`
   */
  readonly ask: (
    place: string,
    message: Uint8Array,
    timeoutMs: number,
    verifies: boolean,
  ) => Promise<Uint8Array>
  /** Whether the node responds that it knows the leader of this store. It never rejects. */
  readonly namesLeader: (place: string) => Promise<boolean>
  /** Milliseconds for which a node may take to respond, beside a requested wait. */
  readonly timeoutMs: number
  /** Changes when the client moves to another store. */
  readonly moves: () => number
  /** Aborts with STORE_CLOSED. */
  readonly closed: AbortSignal
}

/** The most milliseconds that a poll waits. A node that goes silent is left only after that. */
const maxWaitMs = 12_000
/** A connection serves a limited number of requests at a time. Beyond this many iterations, all polls take turns, so that commands get through. */
const maxLongPolls = 256
const briefMs = 250
/** Milliseconds between two questions for the voters during a session, for nodes whose responses have no tag of them. */
const verifyMs = 60_000

const unreachable: RetryPolicy = {
  code: 'STORE_UNREACHABLE',
  what: 'changes cannot read from the store',
  backoff: { minMs: 20, maxMs: 1_000 },
}
const ahead: RetryPolicy = { ...unreachable, code: 'STORE_NODE_BEHIND', what: 'changes waits', afterMs: 0 }

const wentBack =
  'the store has lost offsets that changes has read, so changes starts again with a reset. Its offsets and tokens have gone back: restore or advance a store, and do not start it on an empty or older directory'

/** Every node would respond with these. */
const lasting: ReadonlySet<string | undefined> = new Set([
  'STORE_INPUT_TOO_LARGE',
  'STORE_MOVED',
  'STORE_NOT_AUTHORIZED',
  'STORE_RESULT_TOO_LARGE',
])
/** These depend on a node's release or definition. They end an iteration when no reachable node does better. */
const ofOneNode: ReadonlySet<string | undefined> = new Set([
  'RPC_LOGIN_FAILED',
  'RPC_NOT_AUTHENTICATED',
  'RPC_UNSUPPORTED_VERSION',
  'STORE_ANSWER_INVALID',
  'STORE_COMMAND_FAILED',
  'STORE_MIGRATION_FAILED',
  'STORE_QUERY_INVALID',
  'STORE_RECORD_UNREADABLE',
  'STORE_TABLE_UNKNOWN',
  'STORE_UPGRADE_PENDING',
])

/** Ends the wait for a session, because another node has a leader. */
class Left extends Error {
  readonly to: string

  constructor(to: string) {
    super(`changes continues at ${to}`)
    this.to = to
  }
}

/** The iterations of one client's `changes`. Each stays with one node for as long as that node can serve it, and then tries the next. */
export class ClientChanges {
  readonly #ports: ClientChangesPorts
  /** One for each running iteration. */
  readonly #running = new Set<AbortController>()
  /** The node that has served last. */
  #place: string | undefined

  constructor(ports: ClientChangesPorts) {
    this.#ports = ports
    ports.closed.addEventListener('abort', () => this.#running.forEach((stop) => stop.abort()))
  }

  /** See `StoreClient.changes`. */
  async *read(options: ClientChangesOptions<unknown>): AsyncGenerator<ClientChange<any>, void, undefined> {
    const { after, signal } = options ?? {}
    const chosen = new ChosenRows(this.#ports.tables, options?.tables)
    if (after !== undefined && !(Number.isSafeInteger(after) && after >= 0))
      throw new StoreError('STORE_QUERY_INVALID', `changes: after must be an offset; got ${String(after)}`)
    const { closed } = this.#ports
    const stop = new AbortController()
    const abort = (): void => stop.abort()
    this.#running.add(stop)
    signal?.addEventListener('abort', abort)
    try {
      if (!closed.aborted && !signal?.aborted) yield* this.#follow(chosen, after, stop.signal)
      if (!signal?.aborted) closed.throwIfAborted()
    } finally {
      this.#running.delete(stop)
      signal?.removeEventListener('abort', abort)
    }
  }

  /** The response to a request that opens a session at `place`. @throws Left */
  #unlessLeft(
    response: Promise<Uint8Array>,
    place: string,
    failures: ReadonlyMap<string, unknown>,
    signal: AbortSignal,
  ): Promise<Uint8Array> {
    const left = Promise.withResolvers<never>()
    const cancel = watchOpening({
      ...this.#ports,
      place,
      others: () => this.#ports.places.filter((each) => each !== place && !isOfOneNode(failures.get(each))),
      isFirst: this.#place === undefined,
      leave: (to) => left.reject(new Left(to)),
    })
    return raceSignal(Promise.race([response, left.promise]), signal).finally(cancel)
  }

  async *#follow(
    chosen: ChosenRows,
    from: number | undefined,
    signal: AbortSignal,
  ): AsyncGenerator<ClientChange<any>, void, undefined> {
    const { places, clock, logger, timeoutMs } = this.#ports
    let after = from
    let place = this.#place ?? places[0]!
    /** By node, the failures since the last success. */
    const failures = new Map<string, unknown>()
    let verifiedMs = -Infinity
    const session: RemoteSession = new RemoteSession({
      ...this.#ports,
      chosen,
      signal,
      ask: (message, limitMs, isOpening) => {
        const verifies = clock.now() - verifiedMs >= verifyMs
        if (verifies) verifiedMs = clock.now()
        const response = this.#ports.ask(place, message, limitMs, verifies)
        return isOpening ? this.#unlessLeft(response, place, failures, signal) : response
      },
    })
    using _ = { [Symbol.dispose]: () => session.end() }
    using retry = new Retry(this.#ports, unreachable)
    using waiting = new Retry(this.#ports, ahead)
    let wasLost = false
    /** Whether `after` was read from the store, and not passed by the caller. */
    let isOwn = false
    let moves = this.#ports.moves()
    while (!signal.aborted) {
      const wasOpen = session.isOpen
      const waitMs = this.#running.size > maxLongPolls ? briefMs : Math.min(maxWaitMs, 3 * timeoutMs)
      if (!wasOpen) verifiedMs = -Infinity
      let change: Awaited<ReturnType<RemoteSession['next']>> | undefined
      try {
        change = await session.next(after, waitMs)
        // The pages of a store without peers do not name their origin.
        if (after !== undefined && moves !== this.#ports.moves()) change = 'other'
        moves = this.#ports.moves()
        // A node confirms that it is up to date before it says so. A delta from an offset of another history would be wrong.
        if (change === 'other' || (change === 'behind' && isOwn)) {
          logger.warn({ code: 'STORE_NODE_BEHIND', address: place, after }, wentBack)
          session.end()
          after = undefined
          continue
        }
        if (change === 'behind') throw new Error(behind(place, after!))
        // After one loss the next session opens at once. After two in a row the client backs off.
        if (change === 'lost' && wasLost) throw new Error(`the node at ${place} does not keep a session`)
      } catch (error) {
        if (signal.aborted) return
        session.end()
        if (error instanceof Left) {
          place = error.to
          continue
        }
        assertPassing(error, failures.set(place, error), places)
        place = places[(places.indexOf(place) + 1) % places.length]!
        await (change === 'behind' ? waiting : retry).wait(error, signal)
        continue
      }
      if (change === 'lost' || wasOpen) wasLost = change === 'lost'
      if (change === 'lost' || signal.aborted) continue
      this.#place = place
      after = change.offset
      isOwn = true
      failures.clear()
      waiting.succeeded()
      if (!wasLost) retry.succeeded()
      if (change.reset || change.rows.size > 0) yield { ...change, rows: chosen.byScope(change.rows) }
    }
  }
}

/** @throws `error` if it lasts, or the error of a node if every other one has such an error too or is unreachable */
function assertPassing(
  error: unknown,
  failures: ReadonlyMap<string, unknown>,
  places: readonly string[],
): void {
  if (lasting.has(errorCode(error))) throw error
  const errors = places.map((place) => failures.get(place))
  const own = errors.find(isOfOneNode)
  if (
    own !== undefined &&
    errors.every((each) => isOfOneNode(each) || errorCode(each) === 'STORE_UNREACHABLE')
  )
    throw own as Error
}

function isOfOneNode(error: unknown): boolean {
  return ofOneNode.has(errorCode(errorCode(error) === 'STORE_UNREACHABLE' ? (error as Error).cause : error))
}

function behind(place: string, after: number): string {
  return `the node at ${place} is up to date and has not reached offset ${after}; if that is an offset of another store, start without \`after\``
}
