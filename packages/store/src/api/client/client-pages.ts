import type { Address } from '@quorate/transport'
import { remotePage } from '../../client/events/remote-pages.ts'
import { SubscriptionChannel } from '../../client/events/subscriptions/subscription-channel.ts'
import { Transfer, type TransferOptions } from '../../client/events/transfer.ts'
import type { PageSource } from '../../protocol/history/pages.ts'
import { assertNotRejected, isNodeFailure } from '../../protocol/history/rejection.ts'
import { decodeRead } from '../../protocol/messages/read-message.ts'
import { decodeSlice } from '../../protocol/messages/sized-read.ts'
import { type AskAt, type Preference, SteadyNode } from './steady-node.ts'

/** Reads events from one node for as long as it can serve them, and then from the next. */
export function clientPages(
  places: readonly Address[],
  ask: AskAt<Address>,
  ports: Omit<TransferOptions, 'ask'>,
  closed: AbortSignal,
  preferredTo?: Preference<Address>,
): PageSource {
  const askServing: AskAt<Address> = async (address, message, timeoutMs) => {
    closed.throwIfAborted()
    const response = await ask(address, message, timeoutMs)
    assertServed(response)
    return response
  }
  const node = new SteadyNode(places, askServing, preferredTo)
  const transfer = new Transfer({
    ...ports,
    ask: (message, timeoutMs) =>
      node.ask(message, timeoutMs).catch((error: unknown) => {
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

/** @throws the failure of the node itself, which is short enough for one slice */
function assertServed(response: Uint8Array): void {
  const slice = decodeSlice(response)
  if (slice !== undefined && (slice.totalBytes === 0 || slice.bytes.length < slice.totalBytes)) return
  const reply = decodeRead(slice?.bytes ?? response)
  if (reply.kind === 'answered' && isNodeFailure(reply.answer)) assertNotRejected(reply.answer)
}
