import type { ByteReader } from '../bytes/byte-reader.ts'
import type { ByteWriter } from '../bytes/byte-writer.ts'
import type { Check, Codec, Field } from './codec.ts'

/** Reads an object whose first `count` fields are present; the others get their defaults. */
export type ObjectReader = (from: ByteReader, count: number) => Record<string | symbol, unknown>

/** Appends every field of an object, and keeps in `ends` where each one ended. @returns how many of them the object has */
export type ObjectWriter = (
  out: ByteWriter,
  object: Readonly<Record<string, unknown>>,
  check: Check,
  ends: number[],
) => number

/**
 * A generated reader for objects with these fields. V8 creates an object literal ten times as fast as it adds fields one by
 * one, and most of a fold is reading rows.
 *
 * Where code generation is disabled (`--disallow-code-generation-from-strings`), it is an ordinary loop.
 */
export function objectReaderOf(fields: readonly Field[]): ObjectReader {
  const codecs = fields.map(({ codec }) => codec)
  const missing = codecs.map((codec) => codec.missing?.value)
  const valueOf = ({ codec }: Field, i: number): string =>
    codec.missing === undefined
      ? `codecs[${i}].read(from)`
      : `${i} < count ? codecs[${i}].read(from) : missing[${i}]`
  // From the first field on that may be left out, each is added only if it has a value.
  const optional = codecs.findIndex(
    (codec) => codec.missing !== undefined && codec.missing.value === undefined,
  )
  const certain = optional === -1 ? fields.length : optional
  const steps = fields.map((field, i) =>
    i < certain
      ? `${JSON.stringify(field.name)}: ${valueOf(field, i)},`
      : `value = ${valueOf(field, i)}; if (value !== undefined) object[${JSON.stringify(field.name)}] = value;`,
  )
  const body = `const object = { ${steps.slice(0, certain).join(' ')} }; let value; ${steps.slice(certain).join(' ')} return object`
  return (
    (made('from, count', body, codecs, missing) as ObjectReader | undefined) ??
    ((from, count) => {
      const object: ReturnType<ObjectReader> = {}
      for (const [i, { name, codec }] of fields.entries()) {
        const value = i < count ? codec.read(from) : missing[i]
        if (value !== undefined) object[name] = value
      }
      return object
    })
  )
}

/** A writer of objects with these fields, made in the same way. */
export function objectWriterOf(fields: readonly Field[]): ObjectWriter {
  const steps = fields.map(
    ({ name }, i) =>
      `value = object[${JSON.stringify(name)}]; if (value !== undefined) there++; ` +
      `codecs[${i}].write(out, value, check); ends[${i}] = out.length;`,
  )
  const body = `let there = 0; let value; ${steps.join(' ')} return there`
  const codecs = fields.map(({ codec }) => codec)
  return (
    (made('out, object, check, ends', body, codecs, []) as ObjectWriter | undefined) ??
    ((out, object, check, ends) => {
      let there = 0
      for (const [i, { name, codec }] of fields.entries()) {
        if (object[name] !== undefined) there++
        codec.write(out, object[name], check)
        ends[i] = out.length
      }
      return there
    })
  )
}

/** @returns undefined if code generation is disabled */
function made(
  parameters: string,
  body: string,
  codecs: readonly Codec[],
  missing: readonly unknown[],
): unknown {
  try {
    // oxlint-disable-next-line typescript/no-implied-eval -- of what comes from outside, it has names only, as JSON has them
    return new Function('codecs', 'missing', `return (${parameters}) => { ${body} }`)(codecs, missing)
  } catch {
    return undefined
  }
}
