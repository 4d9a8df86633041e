import { TransportError } from '../errors.ts'
import type { CancelSignal, Clock } from '@quorate/base'
import type { Address, Connection, OutgoingFrame, Transport } from '../transport.ts'
import { apiVersions, commonVersion } from './api-versions.ts'
import type { VersionRange } from './api-versions.ts'
import type { Api } from './api.ts'
import { authenticateApi, type LoginCredentials } from './authentication.ts'
import { encodeBinaryRequest } from './binary-frames.ts'
import { isCodec, readBody } from './body.ts'
import { abortable } from './deadline.ts'
import { decodeResponse, encodeRequest } from './envelope.ts'
import { RpcError } from './errors.ts'
import { LoginKeeper } from './login-keeper.ts'

/** The address and credentials of a session. */
export interface SessionOptions {
  readonly transport: Transport
  readonly address: Address
  /** Used for the lifetime of the login. */
  readonly clock: Clock
  readonly credentials?: LoginCredentials
}

/**
 * Connects to `address`, negotiates API versions, and logs in if there are credentials.
 *
 * @throws the errors of `Transport.connect`; RPC_LOGIN_FAILED; TRANSPORT_UNREACHABLE if the peer closed the connection before
 *   it responded; TRANSPORT_PROTOCOL if it is not an RPC server; the reason of `signal`
 */
export async function openSession(
  { transport, address, clock, credentials }: SessionOptions,
  signal: AbortSignal,
): Promise<Session> {
  const connection = await transport.connect(address, { signal })
  try {
    const { apis } = await ask(connection, apiVersions, 0, {}, signal)
    const session = new Session(connection, apis)
    if (credentials !== undefined) await abortable(session.logIn(credentials, clock), signal)
    return session
  } catch (error) {
    await connection.close()
    signal.throwIfAborted()
    // No caller's request was sent on this connection, so no outcome is unknown.
    if (error instanceof TransportError) {
      throw new TransportError(
        'TRANSPORT_UNREACHABLE',
        `${address} closed the connection while versions were exchanged`,
        {
          cause: error,
        },
      )
    }
    if (error instanceof RpcError && (error.retriable || error.code === 'RPC_LOGIN_FAILED')) throw error
    throw new TransportError(
      'TRANSPORT_PROTOCOL',
      `${address} did not respond as an RPC server: ${String(error)}`,
      {
        cause: error,
      },
    )
  }
}

/** A connection with negotiated API versions. */
export class Session {
  /** Resolves when the connection is gone, with the reason unless this side closed it. */
  readonly closed: Promise<Error | undefined>
  /** The number of responses so far, including refusals. */
  responses = 0
  readonly #connection: Connection
  readonly #ranges: ReadonlyMap<number, VersionRange>
  readonly #versions = new Map<Api, number>()
  #login: LoginKeeper | undefined
  #inFlight = 0
  #isRetired = false

  constructor(connection: Connection, ranges: readonly VersionRange[]) {
    this.#connection = connection
    this.#ranges = new Map(ranges.map((range) => [range.key, range]))
    this.closed = connection.closed
  }

  /** Sends one request in the highest common version. @throws see `RpcClient.request` */
  async request<RequestBody, ResponseBody>(
    api: Api<RequestBody, ResponseBody>,
    body: RequestBody,
    signal: CancelSignal,
  ): Promise<ResponseBody> {
    this.#inFlight++
    try {
      const login = this.#login?.ensure()
      if (login !== undefined) await abortable(login, signal)
      const version = this.#versionOf(api)
      const frame = await this.#connection.request(requestFrame(api, version, body), { signal })
      this.responses++
      return responseIn(frame, api, version)
    } finally {
      if (--this.#inFlight === 0 && this.#isRetired) void this.close()
    }
  }

  /**
   * Resolves with any response to a request that needs no login, and that every release serves.
   * It waits for the renewal of an expired login: if that hangs, the connection is as useless as a silent one.
   *
   * @param loginTimeoutMs - the limit of a new connection's login. Until then a renewal may only be slow, and a new one would be no faster
   */
  async probe(loginTimeoutMs: number): Promise<void> {
    const login = this.#login?.overdue(loginTimeoutMs)
    // The requests that wait for the login report its failure.
    if (login !== undefined) await login.catch(() => undefined)
    await this.#connection.request(requestFrame(apiVersions, 0, {}))
  }

  /** Closes the connection once no request is in flight. One may only be slow, as a large frame is. */
  retire(): void {
    this.#isRetired = true
    if (this.#inFlight === 0) void this.close()
  }

  /** Logs in, and renews the login from then on. @throws RPC_LOGIN_FAILED */
  async logIn(credentials: LoginCredentials, clock: Clock): Promise<void> {
    if (!this.#ranges.has(authenticateApi.key))
      throw new RpcError('RPC_LOGIN_FAILED', `${this.#connection.remoteAddress} does not accept logins`)
    this.#login = new LoginKeeper(credentials, clock, (request) =>
      ask(this.#connection, authenticateApi, this.#versionOf(authenticateApi as Api), request),
    )
    await this.#login.ensure()
  }

  close(): Promise<void> {
    return this.#connection.close()
  }

  #versionOf(api: Api): number {
    return this.#versions.getOrInsertComputed(api, () => commonVersion(api, this.#ranges.get(api.key)))
  }
}

async function ask<RequestBody, ResponseBody>(
  connection: Connection,
  api: Api<RequestBody, ResponseBody>,
  version: number,
  body: RequestBody,
  signal?: CancelSignal,
): Promise<ResponseBody> {
  return responseIn(
    await connection.request(requestFrame(api, version, body), signal && { signal }),
    api,
    version,
  )
}

function requestFrame<RequestBody, ResponseBody>(
  api: Api<RequestBody, ResponseBody>,
  version: number,
  body: RequestBody,
): OutgoingFrame {
  const { request } = api.versions[version - (api.minVersion ?? 0)]!
  return isCodec(request)
    ? encodeBinaryRequest(api.key, version, request, body)
    : encodeRequest({ apiKey: api.key, version, body })
}

function responseIn<RequestBody, ResponseBody>(
  frame: Uint8Array,
  api: Api<RequestBody, ResponseBody>,
  version: number,
): ResponseBody {
  const { response } = api.versions[version - (api.minVersion ?? 0)]!
  return readBody(response, decodeResponse(frame), (why) => {
    return new RpcError('RPC_INVALID_RESPONSE', `${api.name}: ${why}`, { apiKey: api.key, version })
  })
}
