import { errorCode } from '@quorate/base'
import type { Address } from '@quorate/transport'
import { remotePage } from '../../node/events/remote-pages.ts'
import type { PageSource } from '../../protocol/history/pages.ts'
import { assertNotRejected } from '../../protocol/history/rejection.ts'
import { decodeRead } from '../../protocol/messages/read-message.ts'
import { SteadyNode } from './steady-node.ts'

/** Errors of one node, which another may not have. */
const localFailures: ReadonlySet<string | undefined> = new Set([
  'STORE_CLOSED',
  'STORE_FAILED',
  'STORE_HISTORY_INCOMPLETE',
  'STORE_INDEX_FAILED',
  'STORE_NO_LEADER',
])

/** Reads events from one node for as long as it can serve them, and then from the next. */
export function clientPages(
  places: readonly Address[],
  ask: (address: Address, message: Uint8Array) => Promise<Uint8Array>,
  closed: AbortSignal,
): PageSource {
  const node = new SteadyNode(places, async (address, message) => {
    closed.throwIfAborted()
    const response = await ask(address, message)
    const reply = decodeRead(response)
    try {
      if (reply.kind === 'answered') assertNotRejected(reply.answer)
    } catch (error) {
      if (localFailures.has(errorCode(error))) throw error
    }
    return response
  })
  return (request, signal) =>
    remotePage((message) => node.ask(message), request, signal).catch((error: unknown) => {
      closed.throwIfAborted()
      throw error
    })
}
