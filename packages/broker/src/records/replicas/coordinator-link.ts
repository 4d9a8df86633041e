import type { Cancel } from '@quorate/base'

/**
 * Requests between brokers, on the listener that they replicate through. The broker does not interpret the bytes.
 *
 * @internal
 */
export interface CoordinatorLink {
  /** The largest batch that the brokers can replicate, and the largest request that they can send. At most 8 MiB. */
  readonly maxBatchBytes: number
  /** Sets the handler of the requests that this broker receives. @returns a function that removes it */
  serve(handler: (request: Uint8Array) => Promise<Uint8Array>): Cancel
  /**
   * Sends a request once, and waits `timeoutMs` milliseconds for the response. After a rejection, the outcome is unknown.
   *
   * @throws BROKER_NOT_SERVING if either broker has stopped or the receiver has no handler, and the errors of `RpcClient.request`
   */
  request(brokerId: number, request: Uint8Array, timeoutMs: number): Promise<Uint8Array>
}
