import type { Address } from '@quorate/transport'
import { remotePage } from '../../client/events/remote-pages.ts'
import { SubscriptionChannel } from '../../client/events/subscriptions/subscription-channel.ts'
import { Transfer, type TransferOptions } from '../../client/events/transfer.ts'
import type { PageSource } from '../../protocol/history/pages.ts'
import { type AskAt, type Preference, SteadyNode } from './steady-node.ts'

/** Reads events from one node for as long as it can serve them, and then from the next. */
export function clientPages(
  places: readonly Address[],
  ask: AskAt<Address>,
  ports: Omit<TransferOptions, 'ask'>,
  closed: AbortSignal,
  preferredTo?: Preference<Address>,
): PageSource {
  const askWhileOpen: AskAt<Address> = async (address, message, timeoutMs) => {
    closed.throwIfAborted()
    return ask(address, message, timeoutMs)
  }
  const node = new SteadyNode(places, askWhileOpen, preferredTo)
  const transfer = new Transfer({
    ...ports,
    ask: (message, timeoutMs) =>
      node.read(message, timeoutMs).catch((error: unknown) => {
        closed.throwIfAborted()
        throw error
      }),
  })
  const channel = new SubscriptionChannel(transfer.once, ports.clock)
  return (request, signal) =>
    request.isOfSubscription === true
      ? channel.page(request, signal)
      : remotePage(transfer.read, request, signal)
}
