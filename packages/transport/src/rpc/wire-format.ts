import type { OutgoingFrame, Peer } from '../transport.ts'
import type { Api, HandledApi } from './api.ts'
import type { BodyFormat } from './body.ts'
import type { RpcError } from './errors.ts'

/** What a server reads of a request before it does any work. A format adds the fields that it needs to respond. */
export interface WireHeader {
  readonly apiKey: number
  readonly version: number
}

/**
 * Processes one login message on the connection of `peer`. After the login, the connection's requests have its principal.
 *
 * @returns the server's message and, if the login is complete, its lifetime in milliseconds
 * @throws RPC_LOGIN_FAILED
 */
export type LogIn = (
  said: { readonly mechanism: string; readonly message: Uint8Array },
  peer: Peer,
) => Promise<{ readonly message: Uint8Array; readonly isOver: boolean; readonly lifetimeMs?: number }>

/**
 * The encoding of requests and responses. Dispatch, versions, limits and security are the same for every format. Each
 * listener has one format, and so its own API keys.
 */
export interface WireFormat<Header extends WireHeader = WireHeader> {
  /**
   * Whether a connection's requests are handled in sequence, so that responses keep their order, as Kafka's clients expect. An
   * overloaded server then closes the connection, because a refusal would overtake earlier responses. @default false
   */
  readonly isOrdered?: boolean
  /**
   * The format's APIs for version negotiation and login, which are served before authentication.
   *
   * @param served - every API of the listener, these included
   * @param logIn - undefined if the listener has no authentication
   */
  openApis(served: () => readonly Api[], logIn: LogIn | undefined): readonly HandledApi[]
  /** Decodes and validates only the header. @throws RpcError */
  readHeader(frame: Uint8Array, peer: Peer): Header
  /** Extracts the body within the limits of `api`: plain data for a schema, or bytes for a codec. @throws RpcError */
  readBody(frame: Uint8Array, header: Header, api: Api, body: BodyFormat<unknown>): unknown
  /** Encodes a response; an empty frame for a request that expects none. */
  writeAnswer(answer: unknown, header: Header, body: BodyFormat<unknown>): OutgoingFrame
  /**
   * Encodes an error response.
   *
   * @param header - undefined if it could not be read
   * @returns undefined if the format cannot express the error; the connection is then closed
   */
  writeRefusal(error: RpcError, header: Header | undefined): OutgoingFrame | undefined
}
