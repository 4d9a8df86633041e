/** A transform's output is packed until a `.pipe(...)` declares it, and has the pipe's layout from then on. Each reads the other's records. */
import { ByteReader, UnreadableBytesError } from '../bytes/byte-reader.ts'
import { ByteWriter } from '../bytes/byte-writer.ts'
import type { Codec } from './codec.ts'
import { isAtPacked, packedCodec } from './packed-codec.ts'
import { readPrimitive } from './plain-value.ts'
import { ValueError } from './value-error.ts'

/** An output from before a pipe does not have the pipe's layout. */
export class UnfitOutputError extends UnreadableBytesError {}

const packed = packedCodec('transform')

/** The codec of an undeclared output. It reads the primitives that a process with the pipe writes. Containers need their schema. */
export const undeclaredCodec: Codec = {
  ...packed,
  read: (from) => (isAtPacked(from) ? packed.read(from) : readPrimitive(from)),
}

/** `layout`, which also reads the outputs from before the pipe. Each passes through `layout`, since a snapshot must write it there. */
export function declaredCodec(layout: Codec): Codec {
  if (layout.isPacked === true) return layout
  return {
    ...layout,
    read(from) {
      if (!isAtPacked(from)) return layout.read(from)
      const out = new ByteWriter(64)
      try {
        layout.write(out, packed.read(from), false)
      } catch (cause) {
        if (!(cause instanceof ValueError)) throw cause
        const problem = [...cause.path, cause.message].join(': ')
        throw new UnfitOutputError(`an earlier output of a transform does not fit its pipe: ${problem}`, {
          cause,
        })
      }
      const reader = new ByteReader().reset(out.written())
      reader.isImage = from.isImage
      reader.freezes = from.freezes
      return layout.read(reader)
    },
  }
}
