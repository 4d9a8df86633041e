import type { Compiled } from '../apply/compiled.ts'
import { orderedMap } from '../image/ordered-map.ts'
import { State } from '../image/state.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'

export const formatVersion = 1
/** A piece is ended by the first record that goes over this. */
const pieceBytes = 64 * 1024

/** Before the first record. */
export function emptyState({ handlers }: Compiled): State {
  const images = handlers.map(({ empty }) => empty)
  return new State({ offset: 0, images, carried: orderedMap(), recordsHash: 0, effectsHash: 0 })
}

/**
 * The records that rebuild a state, in pieces of about 64 KiB. Each is encoded on demand from the immutable state, so other
 * work can run in between.
 *
 * Pieces are length-prefixed. The first holds the offset at which the log resumes, and an empty one marks the end.
 */
export function* snapshotOf({ handlers }: Compiled, state: State): Generator<Uint8Array, void, undefined> {
  const out = new ByteWriter(2 * pieceBytes)
  const piece = (): Uint8Array => {
    out.bytes.writeUInt32BE(out.length - 4, 0)
    const bytes = new Uint8Array(out.written())
    out.length = 4
    return bytes
  }
  out.length = 4
  const { offset, recordsHash, effectsHash } = state
  out.array(4)
  for (const value of [formatVersion, offset, recordsHash, effectsHash]) out.number(value)
  yield piece()
  for (const handler of handlers) {
    for (const _ of handler.snapshot(out, state.images[handler.slot.index]))
      if (out.length > pieceBytes) yield piece()
  }
  for (const record of state.carried.values()) {
    out.raw(record)
    if (out.length > pieceBytes) yield piece()
  }
  if (out.length > 4) yield piece()
  yield piece()
}
