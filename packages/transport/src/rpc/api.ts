import type { RequestContext } from '../transport.ts'
import type { Principal } from './principal.ts'
import type { BodyFormat } from './body.ts'

/** The request and response formats of one version of an API. */
export interface ApiVersion<RequestBody, ResponseBody> {
  readonly request: BodyFormat<RequestBody>
  readonly response: BodyFormat<ResponseBody>
}

/**
 * One remote procedure. `key` is never reused; `versions` only grows, and its first entry has version `minVersion`.
 *
 * Peers exchange their ranges when they connect and use the highest version both know.
 */
export interface Api<RequestBody = unknown, ResponseBody = unknown> {
  readonly key: number
  readonly name: string
  /** Version of the first entry of `versions`. @default 0 */
  readonly minVersion?: number
  readonly versions: readonly ApiVersion<RequestBody, ResponseBody>[]
  /**
   * Numbers, strings, arrays and so on that a request may have, nested ones included. More are refused before anything is built
   * from them. @default 100_000
   */
  readonly maxValues?: number
}

/** The request type of an API. */
export type RequestOf<SomeApi> = SomeApi extends Api<infer RequestBody, infer _> ? RequestBody : never

/** The response type of an API. */
export type ResponseOf<SomeApi> = SomeApi extends Api<infer _, infer ResponseBody> ? ResponseBody : never

/** The context that an API handler receives with a request. */
export interface RpcContext extends RequestContext {
  readonly version: number
  /** The caller; `User:ANONYMOUS` without authentication. */
  readonly principal: Principal
  /**
   * In an ordered wire format, lets the connection's next request start before this handler has finished. Responses are still sent
   * in request order.
   */
  readonly release?: () => void
}

/** Handles one validated request. To refuse it, throw an `RpcError`: its code, message and details reach the caller. */
export type ApiHandler<RequestBody, ResponseBody> = (
  request: RequestBody,
  context: RpcContext,
) => Promise<ResponseBody> | ResponseBody

/** An API bound to its handler; created by `handle`. */
export interface HandledApi {
  readonly api: Api
  readonly handler: ApiHandler<unknown, unknown>
}

/** Declares an API; the types of request and response are those of its schemas. */
export function defineApi<RequestBody, ResponseBody>(
  api: Api<RequestBody, ResponseBody>,
): Api<RequestBody, ResponseBody> {
  return api
}

/** Binds `handler` to `api`. */
export function handle<RequestBody, ResponseBody>(
  api: Api<RequestBody, ResponseBody>,
  handler: ApiHandler<RequestBody, ResponseBody>,
): HandledApi {
  return { api, handler: handler as ApiHandler<unknown, unknown> }
}
