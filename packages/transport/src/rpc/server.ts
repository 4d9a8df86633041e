import {
  callable,
  checkedOptions,
  type Clock,
  fields,
  integer,
  list,
  type Logger,
  matching,
  onlyFields,
  optional,
  systemClock,
  withDefault,
  withMethods,
} from '@quorate/base'
import { assertSecurityInPlace, loggerOption, tlsTraitsOf } from '@quorate/base/internal'
import type { Address, Listener, Transport } from '../transport.ts'
import type { Api, HandledApi } from './api.ts'
import type { Authentication } from './authentication.ts'
import type { Authorization } from './authorization.ts'
import { Dispatcher } from './dispatcher.ts'
import { messagePackFormat } from './message-pack-format.ts'
import type { WireFormat } from './wire-format.ts'

/** The frame limit before authentication: enough for a login. */
const maxStrangerFrameBytes = 256 * 1024

/** Options of {@link serveRpc}. */
export interface RpcServerOptions {
  readonly transport: Transport
  /** Where to listen, in the transport's own form. */
  readonly address: Address
  /** The encoding of requests and responses. @default MessagePack, as `rpcClient` uses */
  readonly format?: WireFormat
  /** The APIs to serve. Their keys must differ from each other and from the format's own, which are 18 and 36 by default. */
  readonly handlers: readonly HandledApi[]
  /** Authenticates clients and refuses the others. @default every client is served, as `User:ANONYMOUS` */
  readonly authentication?: Authentication
  /** Decides which principal may call which API. @default every client may call every API */
  readonly authorization?: Authorization
  /** Used for the lifetime of logins. @default systemClock */
  readonly clock?: Clock
  /** @default silentLogger */
  readonly logger?: Logger
  /** Requests in flight on all connections together; more are refused with RPC_OVERLOADED. @default 10_000 */
  readonly maxInFlightRequests?: number
}

/** A listening RPC server; created by {@link serveRpc}. */
export interface RpcServer extends AsyncDisposable {
  /** The listening address, with the assigned port if 0 was requested. */
  readonly address: Address
  /**
   * Stops listening, completes the requests already sent, and closes. Clients send later requests over a new connection.
   * When `signal` aborts, requests still in flight are cut off.
   */
  drain(options?: { readonly signal?: AbortSignal }): Promise<void>
  /**
   * Stops listening, closes every connection and waits for that. Running handlers have their signal aborted, and their
   * responses are dropped. Idempotent.
   */
  close(): Promise<void>
}

const optionsCheck = onlyFields({
  transport: withMethods<Transport>('listen', 'connect'),
  address: matching<Address>('text', (given) => typeof given === 'string'),
  format: withDefault(
    withMethods<WireFormat>('openApis', 'readHeader', 'readBody', 'writeAnswer', 'writeRefusal'),
    messagePackFormat,
  ),
  handlers: list(
    fields({
      api: matching<Api>('an API', (given) => typeof given === 'object' && given !== null && 'key' in given),
      handler: callable<HandledApi['handler']>(),
    }),
  ),
  authentication: optional(
    matching<Authentication>('an object with identify, or at least one of mechanisms', (given) =>
      isAuthentication(given as Authentication | null),
    ),
  ),
  authorization: optional(
    fields({
      needs: withMethods<Authorization['needs']>('get', 'has'),
      isAllowed: callable<Authorization['isAllowed']>(),
      audit: optional(loggerOption),
    }),
  ),
  clock: withDefault(withMethods<Clock>('now', 'setTimer'), systemClock),
  logger: loggerOption,
  maxInFlightRequests: withDefault(integer(1), 10_000),
})

/**
 * Listens on `address` and serves requests with `handlers`.
 *
 * Each request is validated with the schema of its version before its handler runs. If a handler throws an `RpcError`, the
 * caller gets its code, message, details and `retriable`. Any other error is logged here and reaches the caller as
 * RPC_INTERNAL, without details.
 *
 * @throws TypeError for invalid options; TRANSPORT_ADDRESS_IN_USE, TRANSPORT_ADDRESS_INVALID, TRANSPORT_NOT_SECURED
 */
export async function serveRpc(options: RpcServerOptions): Promise<RpcServer> {
  const { transport, address, ...rest } = checkedOptions('serveRpc', optionsCheck, options)
  const { authentication, authorization } = options
  assertSecurityInPlace(
    'serveRpc',
    { authentication, authorization },
    {
      tls: tlsTraitsOf(transport) !== undefined,
      requireClientCertificate: tlsTraitsOf(transport)?.requiresCertificate,
      authentication: authentication !== undefined,
      identify: authentication?.identify !== undefined,
      mechanisms: authentication?.mechanisms !== undefined,
      authorization: authorization !== undefined,
      isAllowed: authorization !== undefined,
    },
  )
  const dispatcher = new Dispatcher(rest)
  const listener: Listener = await transport.listen(
    address,
    (frame, context) => dispatcher.answer(frame, context),
    rest.authentication && { maxStrangerFrameBytes },
  )
  return {
    address: listener.address,
    drain: (drainOptions) => listener.drain(drainOptions),
    close: () => listener.close(),
    [Symbol.asyncDispose]: () => listener.close(),
  }
}

function isAuthentication(given: Authentication | null): boolean {
  return typeof given?.identify === 'function' || (given?.mechanisms?.length ?? 0) > 0
}
