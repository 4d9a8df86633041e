import type { Address, Principal } from '@quorate/transport'

/** The caller of a request. */
export interface Asker {
  /** Its type and its name, as in `User:alice`. */
  readonly principal: Principal
  readonly remoteAddress: Address
  /**
   * The client listener on which the request arrived, if it did. Such a client is given no other address, and this node
   * forwards its commands to the leader.
   */
  readonly reachedAt?: Address
  /** @internal That listener has no `advertised`, so `reachedAt` is the address that it has bound. */
  readonly isUnadvertised?: boolean
  /** The frame limit of that listener, which may differ from the one between the nodes. */
  readonly maxFrameBytes?: number
}

/** `request` with its caller: the sender, unless the sender forwards it for another principal. */
export function askedBy<
  Request extends { readonly command: string; readonly onBehalfOf?: Asker | undefined },
>(request: Request, sender: Asker | undefined): Request {
  return sender === undefined || request.onBehalfOf !== undefined
    ? request
    : { ...request, onBehalfOf: sender }
}
