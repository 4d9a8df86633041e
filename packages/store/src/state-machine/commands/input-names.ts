/**
 * An input travels by position, so its caller also sends the names of its fields. One checksum of them would refuse every call
 * while a deployment appends an optional field. docs/formats/store-messages.md describes the bytes.
 */
import { isPlainObject } from '@quorate/base/internal'
import { ByteReader, UnreadableBytesError } from '../../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { readPlain, writePlain } from '../../schema/codecs/plain-value.ts'
import type { Shape } from '../../schema/codecs/shape.ts'

/** A name, or a name with the former ones. */
type Name = string | readonly string[]

const version = 1

/** The names in one command's input. */
export class InputNames {
  /** Empty for an input without fields. */
  readonly bytes: Uint8Array
  /** The fields of each object, by the positions that lead to it. */
  readonly #objects: Readonly<Record<string, readonly Name[]>>

  constructor(shape: Shape) {
    const objects = [...objectsIn(shape, '')].filter(([, names]) => names.length > 0)
    const out = new ByteWriter(64)
    this.#objects = Object.fromEntries(objects)
    if (objects.length > 0) writePlain(out, [version, this.#objects])
    this.bytes = out.written()
  }

  /** The first position at which a caller has another field. A caller of release 0.13 sends no names. @throws UnreadableBytesError */
  conflictWith(sent: Uint8Array): string | undefined {
    if (sent.length === 0 || Buffer.compare(sent, this.bytes) === 0) return undefined
    const [itsVersion, objects] = [readPlain(new ByteReader().reset(sent))].flat()
    if (itsVersion !== version || !isPlainObject(objects)) throw new UnreadableBytesError('unknown names')
    for (const [path, own] of Object.entries(this.#objects))
      for (const [i, name] of [objects[path] ?? []].flat().slice(0, own.length).entries()) {
        const theirs: unknown[] = [name].flat()
        const ours = [own[i]!].flat()
        if (ours.some((each) => theirs.includes(each))) continue
        return `the caller has the field ${JSON.stringify(theirs[0])} in place of "${ours[0]}"; give both one definition`
      }
    return undefined
  }
}

function* objectsIn(shape: Shape, path: string): Generator<[string, Name[]], void, undefined> {
  if (typeof shape === 'string' || 'one' in shape) return
  if ('optional' in shape) return yield* objectsIn(shape.optional, path)
  if ('nullable' in shape) return yield* objectsIn(shape.nullable, path)
  if ('default' in shape) return yield* objectsIn(shape.of, path)
  if ('fields' in shape)
    yield [path, shape.fields.map(([name, , former]) => (former ? [name, ...former] : name))]
  // The other shapes hold a shape, or a list of them.
  const nested =
    'fields' in shape
      ? shape.fields.map(([, field]) => field)
      : Object.values<Shape | readonly Shape[]>(shape).flat()
  for (const [i, each] of nested.entries()) yield* objectsIn(each, `${path}.${i}`)
}
