import { encodePage, type Page, type PageRequest } from '../../protocol/history/pages.ts'
import { writeEntry } from '../../protocol/history/history-entry.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'

/** Each further page of a linearizable read is confirmed with the quorum, and a slice is not. So its last page may take several slices. */
export function lastPageBytes({ isLinearizable, isOfSubscription }: PageRequest, maxBytes: number): number {
  return isLinearizable === true && isOfSubscription !== true
    ? Math.max(maxBytes, Math.min(16 * maxBytes, 131_072))
    : maxBytes
}

/** Encodes the first entry of `page`, and as many more as fit into `maxBytes`. See also {@link lastPageBytes}. */
export function encodeFitting(page: Page, request: PageRequest, maxBytes: number): Uint8Array {
  const whole = encodePage(page)
  const isLast = page.reached === (request.backwards === true ? request.after : page.end)
  if (whole.length <= (isLast ? lastPageBytes(request, maxBytes) : maxBytes) || page.entries.length <= 1)
    return whole
  const room = maxBytes - encodePage({ ...page, entries: [] }).length
  const out = new ByteWriter(4_096)
  const count = page.entries.findIndex((entry, index) => {
    writeEntry(out, entry)
    return index > 0 && out.length > room
  })
  const entries = page.entries.slice(0, count)
  const { offset } = entries.at(-1)!
  const reached =
    request.isOfReceipts === true
      ? page.reached - (page.entries.length - entries.length)
      : offset - Number(request.backwards === true)
  return encodePage({ ...page, entries, reached })
}
