/** Events as JSON. What JSON lacks is an object with one property, such as `{"$date":"2026-01-01T00:00:00.000Z"}`. */
import { isInstance, isPlainObject } from '@quorate/base/internal'
import { maxDepth } from '../../schema/bytes/byte-reader.ts'
import type { Shape } from '../../schema/codecs/shape.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'
import { parseTime } from './parse-time.ts'

/** An event, and the record id in whose layout its data is. */
export type VersionedEvent = StoredEvent & { readonly recordId: string }

/** An event as its line has it. */
export function jsonOfEvent(
  event: VersionedEvent,
): Omit<VersionedEvent, 'timeMs' | 'metadata'> & { readonly time: string; readonly metadata: unknown } {
  const { offset, timeMs, type, recordId, tags, data, metadata } = event
  const time = new Date(timeMs).toISOString()
  return { offset, time, type, recordId, tags, data: toJson(data), metadata: toJson(metadata) }
}

/** Any stored value. */
export function toJson(value: unknown): unknown {
  if (typeof value === 'number') {
    const isPlain = Number.isSafeInteger(Math.trunc(value)) && !Object.is(value, -0)
    return isPlain ? value : { $number: Object.is(value, -0) ? '-0' : String(value) }
  }
  if (typeof value === 'bigint') return { $bigint: String(value) }
  if (value === undefined) return { $undefined: true }
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(toJson)
  if (value instanceof Uint8Array)
    return { [Buffer.isBuffer(value) ? '$buffer' : '$bytes']: Buffer.from(value).toString('base64') }
  if (isInstance(value, Date)) return { $date: value.toISOString() }
  if (isInstance(value, Set)) return { $set: Array.from(value, toJson) }
  if (isInstance(value, Map)) return { $map: Array.from(value, toJson) }
  const object = mapValues(value, toJson)
  return markOf(object) === undefined ? object : { $object: object }
}

/** `JSON.parse`, except that an integer which a number would round becomes a bigint. @throws SyntaxError */
export function parseJson(text: string): unknown {
  if (!/[:,[]\s*-?\d{16}/.test(text)) return JSON.parse(text)
  return JSON.parse(text, (_, value: unknown, { source = '' }: { readonly source?: string } = {}) =>
    typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(source)
      ? BigInt(source)
      : value,
  )
}

const readers: Readonly<Record<string, (json: never, depth: number) => unknown>> = {
  $number: (text: string) =>
    String(Number(text)) === text || text === '-0' ? Number(text) : fail('$number'),
  $bigint: (text: string) => (/^-?\d+$/.test(text) ? BigInt(text) : fail('$bigint')),
  $undefined: () => undefined,
  $buffer: (text: string) => bytesOf(text),
  $bytes: (text: string) => new Uint8Array(bytesOf(text)),
  $date: (text: string) => new Date(new Date(text).toJSON() === text ? text : parseTime(text)),
  $set: (items: unknown[], depth) => new Set(items.map((item) => fromJson(item, undefined, depth))),
  $map: (pairs: unknown[], depth) =>
    new Map(pairs.map((pair) => fromJson(pair, undefined, depth) as [unknown, unknown])),
  $object: (object: object, depth) => mapValues(object, (item) => fromJson(item, undefined, depth)),
}

/**
 * The value that `toJson` has written. Where `shape` has a date or a bigint, the spelling of other tools is accepted too.
 *
 * @throws Error
 */
export function fromJson(json: unknown, shape: Shape | undefined, depth = 0): unknown {
  if (depth > maxDepth) throw new Error(`it is nested more than ${maxDepth} deep`)
  const own = bare(shape)
  if (own === 'date' && (typeof json === 'string' || typeof json === 'number'))
    return new Date(parseTime(json))
  if (own === 'bigint' && (Number.isSafeInteger(json) || (typeof json === 'string' && /^-?\d+$/.test(json))))
    return BigInt(json as string)
  if (Array.isArray(json)) return json.map((item, index) => fromJson(item, innerOf(own, index), depth + 1))
  if (!isPlainObject(json)) return json
  const mark = markOf(json)
  if (mark !== undefined) return readers[mark]!(json[mark] as never, depth + 1)
  return mapValues(json, (item, name) => fromJson(item, innerOf(own, name), depth + 1))
}

function markOf(object: object): string | undefined {
  const [name = '', other] = Object.keys(object)
  return other === undefined && Object.hasOwn(readers, name) ? name : undefined
}

/** `shape` without its being optional, nullable or defaulted. */
export function bare(shape: Shape | undefined): Shape | undefined {
  if (typeof shape !== 'object') return shape
  if ('optional' in shape) return bare(shape.optional)
  return 'nullable' in shape ? bare(shape.nullable) : 'of' in shape ? bare(shape.of) : shape
}

/** The shape of one field or element. */
export function innerOf(shape: Shape | undefined, place: string | number): Shape | undefined {
  if (typeof shape !== 'object') return undefined
  if ('fields' in shape) return shape.fields.find(([name]) => name === place)?.[1]
  if ('tuple' in shape) return shape.tuple[place as number] ?? shape.rest
  return 'array' in shape ? shape.array : 'record' in shape ? shape.record : undefined
}

function mapValues(object: object, map: (item: unknown, name: string) => unknown): object {
  return Object.fromEntries(Object.entries(object).map(([name, item]) => [name, map(item, name)]))
}

function bytesOf(text: string): Buffer {
  const bytes = Buffer.from(text, 'base64')
  return bytes.toString('base64') === text ? bytes : fail('Base64')
}

function fail(what: string): never {
  throw new Error(`it has a malformed ${what}`)
}
