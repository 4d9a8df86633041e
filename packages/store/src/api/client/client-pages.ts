import type { Clock } from '@quorate/base'
import type { Address } from '@quorate/transport'
import { type Ask, remotePage } from '../../client/events/remote-pages.ts'
import { SubscriptionChannel } from '../../client/events/subscriptions/subscription-channel.ts'
import type { PageSource } from '../../protocol/history/pages.ts'
import { assertNotRejected, isNodeFailure } from '../../protocol/history/rejection.ts'
import { decodeRead } from '../../protocol/messages/read-message.ts'
import { SteadyNode } from './steady-node.ts'

/** Reads events from one node for as long as it can serve them, and then from the next. */
export function clientPages(
  places: readonly Address[],
  ask: (address: Address, message: Uint8Array) => Promise<Uint8Array>,
  clock: Clock,
  closed: AbortSignal,
): PageSource {
  const node = new SteadyNode(places, async (address, message) => {
    closed.throwIfAborted()
    const response = await ask(address, message)
    const reply = decodeRead(response)
    if (reply.kind === 'answered' && isNodeFailure(reply.answer)) assertNotRejected(reply.answer)
    return response
  })
  const askNode: Ask = (message) =>
    node.ask(message).catch((error: unknown) => {
      closed.throwIfAborted()
      throw error
    })
  const channel = new SubscriptionChannel(askNode, clock)
  return (request, signal) =>
    request.isOfSubscription === true ? channel.page(request, signal) : remotePage(askNode, request, signal)
}
