import { encodePage, type Page, type PageRequest } from '../../protocol/history/pages.ts'
import { writeEntry } from '../../protocol/history/history-entry.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'

/** Encodes the first entry of `page`, and as many more as fit into `maxBytes`. */
export function encodeFitting(page: Page, request: PageRequest, maxBytes: number): Uint8Array {
  const whole = encodePage(page, request)
  if (whole.length <= maxBytes || page.entries.length <= 1) return whole
  const room = maxBytes - encodePage({ ...page, entries: [] }, request).length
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
  return encodePage({ ...page, entries, reached }, request)
}
