import { isInstance } from '@quorate/base/internal'
import type { ByteReader } from '../bytes/byte-reader.ts'
import { ByteWriter } from '../bytes/byte-writer.ts'
import type { Schema } from '../zod/walk.ts'
import { readPlain, readPrimitive, writePlain, writePrimitive, writeString } from './plain-value.ts'
import type { Shape } from './shape.ts'
import { expected } from './value-error.ts'

/**
 * Whether a value is parsed before it is written. The leader parses; replay and snapshots store values as they are.
 * With `'stored'`, a value is validated, and parsed only if it is left out, to get its default. With `'output'`, the
 * rules that follow a transform are checked too, and what `asInput` wraps is parsed.
 */
export type Check = boolean | 'stored' | 'output'

/** Serializes the values of one schema. What it reads is frozen, and equal on every node. */
export interface Codec {
  /**
   * Appends `value`.
   *
   * @throws ValueError: the schema rejects the value, or it would be read back changed. The appended bytes are invalid then.
   */
  write(out: ByteWriter, value: unknown, check: Check): void
  /** @throws UnreadableBytesError */
  read(from: ByteReader): unknown
  /** Whether `value` has the right type, without looking inside it. */
  accepts(value: unknown): boolean
  /** The arrays and objects that it accepts. Unions tell their options apart by this. */
  readonly composites: readonly Composite[]
  /** What an omitted field means. Without it, the field is always written. */
  readonly missing?: Missing
  /** Values are read back as they were given, and are immutable: strings, numbers and arrays of them. */
  readonly isPlain?: boolean
  /** `check` affects `write`: the schema has limits, refinements or conversions. */
  readonly hasChecks?: boolean
  /** The output may not be a valid input, so a value must be parsed exactly once. */
  readonly converts?: boolean
  /** It converts only by `overwrite`, so its input has the layout of its output. */
  readonly keepsLayout?: boolean
  /** Values are stored by the general codec. */
  readonly isPacked?: boolean
  /** All possible values, for enums and literals. */
  readonly values?: ReadonlySet<unknown>
  /** For the outline. */
  readonly shape: Shape
}

/** A field at its position. */
export interface Field {
  readonly name: string
  readonly codec: Codec
  /** Absent for the fields of another member, which are known only from its outline. */
  readonly schema?: Schema
  readonly formerNames?: readonly string[]
}

/** Arrays, or objects. `tags` are the fields of which there are only so many values. */
export interface Composite {
  readonly kind: 'array' | 'object'
  readonly tags?: ReadonlyMap<string, ReadonlySet<unknown>>
}

/** An omitted field: its value, and the equivalent bytes. */
interface Missing {
  readonly value: unknown
  readonly bytes: Uint8Array
}

function primitive(
  shape: string,
  accepts: (value: unknown) => boolean,
  write: (out: ByteWriter, value: never) => void,
  read: (from: ByteReader) => unknown,
  isPlain = false,
): Codec {
  return {
    write(out, value) {
      if (!accepts(value)) throw expected(shape, value)
      write(out, value as never)
    },
    read,
    accepts,
    composites: [],
    isPlain,
    shape,
  }
}

export const stringCodec = primitive(
  'string',
  (value) => typeof value === 'string',
  writeString,
  (from) => from.string(),
  true,
)
export const numberCodec = primitive(
  'number',
  (value) => Number.isFinite(value),
  (out, value: number) => out.number(value),
  (from) => from.number(),
  true,
)
/** A number on disk; what it may be is checked when it is written. */
export const integerCodec: Codec = {
  ...numberCodec,
  accepts: Number.isSafeInteger,
  write(out, value) {
    if (!Number.isSafeInteger(value)) throw expected('a safe integer', value)
    out.number(value as number)
  },
}
export const booleanCodec = primitive(
  'boolean',
  (value) => typeof value === 'boolean',
  (out, value: boolean) => out.boolean(value),
  (from) => from.boolean(),
  true,
)
export const bigintCodec = primitive(
  'bigint',
  (value) => typeof value === 'bigint',
  (out, value: bigint) => out.bigint(value),
  (from) => from.bigint(),
)
export const bytesCodec = primitive(
  'bytes',
  (value) => value instanceof Uint8Array,
  (out, value: Uint8Array) => out.binary(value),
  (from) => from.binary(),
)
export const dateCodec = primitive(
  'date',
  (value) => isInstance(value, Date) && !Number.isNaN(value.getTime()),
  (out, value: Date) => out.date(value),
  (from) => from.date(),
)

/** `z.unknown()` and `z.json()`: plain data of any type. */
export const plainCodec: Codec = {
  write: (out, value) => writePlain(out, value),
  read: (from) => readPlain(from),
  accepts: () => true,
  composites: [{ kind: 'array' }, { kind: 'object' }],
  shape: 'anything',
}

/**
 * Enums, literals and null. It also reads other primitives, which a newer definition may have written.
 */
export function valuesCodec(values: ReadonlySet<unknown>): Codec {
  const known = [...values].map((value) => {
    const out = new ByteWriter(16)
    writePrimitive(out, value)
    return { value, bytes: out.written() }
  })
  return {
    write(out, value) {
      const found = known.find((one) => one.value === value)
      if (found === undefined) throw expected([...values].map(String).join(', '), value)
      out.raw(found.bytes)
    },
    read(from) {
      for (const { bytes, value } of known) if (from.passes(bytes)) return value
      return readPrimitive(from)
    },
    accepts: (value) => values.has(value),
    composites: [],
    values,
    shape: { one: [...values].map(jsonOf) },
  }
}

/** A value as JSON, for the outline. */
export function jsonOf(value: unknown): unknown {
  const text = JSON.stringify(value, (_, item: unknown) => {
    if (isInstance(item, Set) || isInstance(item, Map)) return [...item]
    return typeof item === 'bigint' ? `${item}n` : item
  }) as string | undefined
  return text === undefined ? null : JSON.parse(text)
}
