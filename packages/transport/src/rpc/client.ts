import {
  callable,
  type Checked,
  checkedOptions,
  type Clock,
  errorCode,
  integer,
  type Logger,
  matching,
  number,
  onlyFields,
  optional,
  type Random,
  refined,
  withDefault,
  withMethods,
} from '@quorate/base'
import { loggerOption } from '@quorate/base/internal'
import { TransportError } from '../errors.ts'
import type { Address, Transport } from '../transport.ts'
import type { Api } from './api.ts'
import type { LoginCredentials } from './authentication.ts'
import { abortable, type Deadline, Deadlines } from './deadline.ts'
import { RpcError } from './errors.ts'
import { ReconnectPolicy } from './reconnect-policy.ts'
import { openSession } from './session.ts'
import type { Session } from './session.ts'
import { SilenceWatch } from './silence-watch.ts'

/** Options of {@link rpcClient}. */
export interface RpcClientOptions {
  readonly transport: Transport
  /** The server, in the transport's own form. */
  readonly address: Address
  readonly clock: Clock
  readonly random: Random
  /** Login credentials, such as `scramLogin`. The client then refuses servers that do not accept logins. @default none */
  readonly credentials?: LoginCredentials
  /** @default silentLogger */
  readonly logger?: Logger
  /** Milliseconds to connect and to exchange versions; then TRANSPORT_UNREACHABLE. @default 5_000 */
  readonly connectTimeoutMs?: number
  /** The default number of milliseconds that a request waits for its response before RPC_TIMEOUT. @default 30_000 */
  readonly requestTimeoutMs?: number
  /**
   * After a request has ended without a response, the client probes the connection. If nothing arrives on it for this many
   * milliseconds, later requests use a new connection, for which the transport resolves the address again. Requests in flight
   * keep the old one. @default 2_000
   */
  readonly silenceTimeoutMs?: number
  /** Shortest wait after a failed connect. @default 20 */
  readonly minBackoffMs?: number
  /** Longest wait after a failed connect. @default 1_000 */
  readonly maxBackoffMs?: number
  /** Requests in flight; more are refused with RPC_OVERLOADED. @default 10_000 */
  readonly maxInFlightRequests?: number
}

/** Options of one {@link RpcClient.request}. */
export interface RpcRequestOptions {
  readonly signal?: AbortSignal
  /** Milliseconds until RPC_TIMEOUT. @default `requestTimeoutMs` of the client */
  readonly timeoutMs?: number
}

/** Sends requests to one server; created by {@link rpcClient}. */
export interface RpcClient extends AsyncDisposable {
  readonly address: Address
  /**
   * Sends `body` in the highest version of `api` that both sides support, and resolves with the validated response. It connects
   * first if necessary, with one retry. During the backoff after a failure it rejects immediately with that failure.
   *
   * Not executed: TRANSPORT_REFUSED, TRANSPORT_UNREACHABLE (no connection in time), TRANSPORT_PROTOCOL,
   * TRANSPORT_ADDRESS_INVALID, TRANSPORT_FRAME_TOO_LARGE, TRANSPORT_OVERLOADED, TRANSPORT_UNTRUSTED, RPC_CLOSED,
   * RPC_OVERLOADED, RPC_UNKNOWN_API, RPC_UNSUPPORTED_VERSION, RPC_INVALID_REQUEST, RPC_LOGIN_FAILED, RPC_NOT_AUTHENTICATED,
   * RPC_NOT_AUTHORIZED. Refused by the handler: its own codes. Outcome unknown ({@link isOutcomeUnknown}):
   * TRANSPORT_DISCONNECTED, RPC_TIMEOUT, RPC_INTERNAL, RPC_INVALID_RESPONSE, or the signal's reason once `signal` aborts.
   *
   * @throws TransportError or RpcError with the codes above, or the signal's reason
   */
  request<RequestBody, ResponseBody>(
    api: Api<RequestBody, ResponseBody>,
    body: RequestBody,
    options?: RpcRequestOptions,
  ): Promise<ResponseBody>
  /** Rejects the requests in flight with TRANSPORT_DISCONNECTED, and waits until the connection is closed. Idempotent. */
  close(): Promise<void>
}

const milliseconds = number({ above: 0 })

const optionsCheck = refined(
  onlyFields({
    transport: withMethods<Transport>('listen', 'connect'),
    address: matching<Address>('text', (given) => typeof given === 'string'),
    clock: withMethods<Clock>('now', 'setTimer'),
    random: callable<Random>(),
    credentials: optional(
      matching<LoginCredentials>(
        'an object with mechanism and begin',
        (given) => typeof (given as LoginCredentials | null)?.begin === 'function',
      ),
    ),
    logger: loggerOption,
    connectTimeoutMs: withDefault(milliseconds, 5_000),
    requestTimeoutMs: withDefault(milliseconds, 30_000),
    silenceTimeoutMs: withDefault(milliseconds, 2_000),
    minBackoffMs: withDefault(milliseconds, 20),
    maxBackoffMs: withDefault(milliseconds, 1_000),
    maxInFlightRequests: withDefault(integer(1), 10_000),
  }),
  ({ minBackoffMs, maxBackoffMs }) => minBackoffMs <= maxBackoffMs,
  'maxBackoffMs must be at least minBackoffMs',
)

/**
 * Creates a client of the RPC server at `address`. It connects on the first request, and reconnects on demand: after the connection
 * has closed, or has fallen silent.
 *
 * @throws TypeError for invalid options
 */
export function rpcClient(options: RpcClientOptions): RpcClient {
  return new Client(checkedOptions('rpcClient', optionsCheck, options))
}

class Client implements RpcClient {
  readonly #options: Checked<typeof optionsCheck>
  readonly #reconnect: ReconnectPolicy
  readonly #closing = new AbortController()
  readonly #deadlines: Deadlines
  #session: Session | undefined
  /** Every open session, including those that are retired or whose server is draining. */
  readonly #open = new Map<Session, SilenceWatch>()
  #connecting: Promise<Session> | undefined
  #inFlight = 0

  constructor(options: Checked<typeof optionsCheck>) {
    this.#options = options
    this.#deadlines = new Deadlines(options.clock)
    this.#reconnect = new ReconnectPolicy(options.clock, options.random, {
      minMs: options.minBackoffMs,
      maxMs: options.maxBackoffMs,
    })
  }

  get address(): Address {
    return this.#options.address
  }

  async request<RequestBody, ResponseBody>(
    api: Api<RequestBody, ResponseBody>,
    body: RequestBody,
    { signal, timeoutMs = this.#options.requestTimeoutMs }: RpcRequestOptions = {},
  ): Promise<ResponseBody> {
    this.#throwIfClosed()
    signal?.throwIfAborted()
    const { maxInFlightRequests } = this.#options
    if (this.#inFlight >= maxInFlightRequests) {
      throw new RpcError(
        'RPC_OVERLOADED',
        `${maxInFlightRequests} requests to ${this.address} are already in flight (maxInFlightRequests); retry later`,
        { maxInFlightRequests },
        { retriable: true },
      )
    }
    using deadline = this.#deadlines.open(timeoutMs, signal)
    this.#inFlight++
    try {
      for (;;) {
        const session = this.#session ?? (await this.#connectWithin(deadline))
        const { responses } = session
        try {
          return await session.request(api, body, deadline)
        } catch (error) {
          // A caller may cancel each request before its timeout, and a queue that does not drain refuses each one.
          const isUnanswered =
            (deadline.aborted || errorCode(error) === 'TRANSPORT_OVERLOADED') &&
            session.responses === responses
          if ((deadline.passed || isUnanswered) && session === this.#session) this.#open.get(session)?.check()
          // The connection closed before the request was sent, so it is safe to use the next one.
          if (!(error instanceof TransportError && error.code === 'TRANSPORT_CLOSED')) throw error
          this.#throwIfClosed()
          this.#lost(session, error)
        }
      }
    } finally {
      this.#inFlight--
    }
  }

  async close(): Promise<void> {
    this.#closing.abort(new RpcError('RPC_CLOSED', `the client of ${this.address} is closed`))
    await this.#connecting?.catch(() => undefined)
    await Promise.all(Array.from(this.#open.keys(), (session) => session.close()))
    this.#deadlines.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #connectWithin(deadline: Deadline): Promise<Session> {
    const backoffError = this.#reconnect.backoffError
    if (backoffError !== undefined) throw backoffError
    this.#connecting ??= this.#connect().finally(() => {
      this.#connecting = undefined
    })
    try {
      return await abortable(this.#connecting, deadline)
    } catch (error) {
      // Nothing was sent yet, so the outcome of this timeout is known.
      if (deadline.passed && error === deadline.reason)
        throw unreachable(this.address, deadline.timeoutMs, error)
      throw error
    }
  }

  async #connect(): Promise<Session> {
    const { address, connectTimeoutMs, logger } = this.#options
    using deadline = this.#deadlines.open(connectTimeoutMs, this.#closing.signal)
    const signal = deadline.toAbortSignal()
    try {
      const session = await openSession(this.#options, signal).catch((error: unknown) => {
        // A dying process briefly accepts connections and closes them. A retry shows whether it still listens; there is only
        // one, because a peer may close every connection.
        if (!isUnreachable(error)) throw error
        return openSession(this.#options, signal)
      })
      this.#session = session
      const silence = this.#watchOf(session)
      this.#open.set(session, silence)
      this.#reconnect.established()
      logger.debug({ address }, 'connected')
      void session.closed.then((reason) => {
        silence.close()
        this.#open.delete(session)
        if (reason !== undefined) this.#lost(session, reason)
      })
      return session
    } catch (cause) {
      this.#throwIfClosed()
      const error = deadline.passed ? unreachable(address, connectTimeoutMs, cause) : (cause as Error)
      this.#reconnect.failed(error)
      logger.debug({ address, err: error }, 'cannot connect')
      throw error
    }
  }

  #watchOf(session: Session): SilenceWatch {
    const { address, clock, connectTimeoutMs, logger, silenceTimeoutMs: timeoutMs } = this.#options
    const onSilent = (): void => {
      const message = `nothing has arrived from ${address} for ${timeoutMs} ms`
      logger.info({ address }, `${message}; replacing the connection`)
      this.#lost(session, new TransportError('TRANSPORT_DISCONNECTED', message))
      session.retire()
    }
    const [probe, responses] = [() => session.probe(connectTimeoutMs), () => session.responses]
    return new SilenceWatch({ clock, timeoutMs, probe, responses, onSilent })
  }

  #lost(session: Session, reason: Error): void {
    if (this.#session !== session) return
    this.#session = undefined
    this.#reconnect.broke(reason)
    this.#options.logger.debug({ address: this.address, err: reason }, 'connection lost')
  }

  #throwIfClosed(): void {
    this.#closing.signal.throwIfAborted()
  }
}

function isUnreachable(error: unknown): boolean {
  return error instanceof TransportError && error.code === 'TRANSPORT_UNREACHABLE'
}

function unreachable(address: Address, timeoutMs: number, cause: unknown): TransportError {
  return new TransportError('TRANSPORT_UNREACHABLE', `no connection to ${address} within ${timeoutMs} ms`, {
    cause,
  })
}
