import { raceSignal } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import {
  decodePage,
  encodePageRequest,
  eventsCommand,
  type Page,
  type PageRequest,
} from '../../protocol/history/pages.ts'
import { decodeRead, encodeRead } from '../../protocol/messages/read-message.ts'
import { errorOf } from '../../protocol/reply.ts'

/** Sends a message to another node. */
export type Ask = (message: Uint8Array) => Promise<Uint8Array>

/** Requests a page from another node. @throws what that node throws */
export async function remotePage(
  ask: Ask,
  request: PageRequest,
  signal: AbortSignal | undefined,
): Promise<Page> {
  signal?.throwIfAborted()
  const message = encodeRead({ command: eventsCommand, input: encodePageRequest(request) })
  return pageIn(await raceSignal(ask(message), signal), request)
}

/** Decodes a response, and checks that it is one to `request`. @throws the error that the node responded with */
export function pageIn(response: Uint8Array, request: PageRequest): Page {
  const reply = decodeRead(response)
  if (reply.kind === 'failed') throw errorOf(eventsCommand, reply)
  const page = decodePage(reply.answer)
  if (request.isOfReceipts === true || isInOrder(page, request)) return { ...page, isRemote: true }
  throw new StoreError('STORE_ANSWER_INVALID', 'a node responded with events that are out of order')
}

function isInOrder({ entries, reached }: Page, { after, until, backwards }: PageRequest): boolean {
  const offsets = entries.map((entry) => ('record' in entry ? entry.offset : NaN))
  const [low, high] = backwards === true ? [reached, until] : [after, reached]
  const ascending = backwards === true ? offsets.toReversed() : offsets
  return (
    low <= high &&
    ascending.every((offset, index) => offset > (ascending[index - 1] ?? low) && offset <= high)
  )
}
