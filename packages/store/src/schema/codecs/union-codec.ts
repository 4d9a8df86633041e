import { isPlainObject, kindOf } from '@quorate/base/internal'
import { UnreadableBytesError } from '../bytes/byte-reader.ts'
import type { Codec, Composite } from './codec.ts'
import { readPrimitive } from './plain-value.ts'
import { ValueError } from './value-error.ts'

/**
 * Whether the type of a value decides its option, without refinements: at most one option takes arrays, and objects differ in
 * a field of literals. Otherwise a value could be written as one option and read as another.
 */
export function canTellApart(options: readonly Codec[]): boolean {
  if (options.some(({ isPacked }) => isPacked)) return false
  const composites = options.flatMap((option) => option.composites)
  return composites.every((one, i) => composites.slice(i + 1).every((other) => differ(one, other)))
}

/**
 * A union whose options {@link canTellApart}. Primitives describe themselves; an array or object follows the index of its option.
 *
 * @param isExclusive - a new value must match only one option, as in `z.xor`. Stored values may match several, and must stay readable
 */
export function unionCodec(options: readonly Codec[], isExclusive: boolean = false): Codec {
  const composites = options.flatMap((option) => option.composites)
  return {
    write(out, value, check) {
      const isComposite = Array.isArray(value) || isPlainObject(value)
      const start = out.length
      const isNew = isExclusive && (check === true || check === 'output')
      let end: number | undefined
      let refused: unknown
      for (const [place, option] of options.entries()) {
        if (!option.accepts(value)) continue
        try {
          const at = out.length
          if (!isComposite) option.write(out, value, check)
          // An option's default shows only in what it has written.
          if (isComposite || (value === undefined && beginsComposite(out.bytes[at]!))) {
            out.length = at
            out.array(2)
            out.number(place)
            option.write(out, value, check)
          }
        } catch (error) {
          refused ??= error
          out.length = end ?? start
          continue
        }
        if (!isNew) return
        if (end !== undefined && out.isStored?.(value) !== true)
          throw new ValueError(`${kindOf(value)} matches several options of z.xor()`)
        out.length = end ??= out.length
      }
      if (end !== undefined) return
      throw refused ?? new ValueError(`${kindOf(value)} matches no option of the union`)
    },
    read(from) {
      const { next } = from
      if ((next & 0xf0) !== 0x90) return readPrimitive(from)
      from.array()
      const option = options[from.number()]
      if (option === undefined)
        throw new UnreadableBytesError('they have a union option that only a newer definition knows')
      return option.read(from)
    },
    accepts: (value) => options.some((option) => option.accepts(value)),
    composites,
    ...(isExclusive && { hasChecks: true }),
    shape: { union: options.map(({ shape }) => shape) },
  }
}

/** Whether MessagePack begins an array or a map with this byte. */
function beginsComposite(byte: number): boolean {
  return (byte >= 0x80 && byte <= 0x9f) || (byte >= 0xdc && byte <= 0xdf)
}

function differ(one: Composite, other: Composite): boolean {
  if (one.kind !== other.kind) return true
  return [...(one.tags ?? [])].some(([name, values]) => {
    const others = other.tags?.get(name)
    return others !== undefined && ![...values].some((value) => others.has(value))
  })
}
