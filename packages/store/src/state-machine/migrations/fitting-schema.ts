import type { Logger } from '@quorate/base'
import type { Outline } from '../../schema/codecs/shape.ts'
import { encodeRecordedSchema, type RecordedSchema, type RecordedType } from './recorded-schema.ts'

/** The room for the recorded schema in one batch. */
export interface SchemaRoom {
  readonly fits: (bytes: number) => boolean
  readonly logger: Logger | undefined
}

/** A local log takes batches of 8 MiB, of which records and results may have 1 MiB each. */
const maxBytes = 5 * 1_048_576

/**
 * Encodes `schema` without its largest packed types, as far as that makes it fit, and warns unless that is `recorded` already.
 * The store would otherwise refuse every write for the sake of a check at the next deployment.
 */
export function encodeFitting(
  schema: RecordedSchema,
  recorded: string | undefined,
  room: SchemaRoom,
): string {
  const whole = encodeRecordedSchema(schema)
  let bytes = Buffer.byteLength(whole)
  const fits = (): boolean => bytes <= maxBytes && room.fits(bytes)
  if (whole === recorded || fits()) return whole
  const packed = { ...schema.packed }
  const sizes = Object.entries(packed).map(([key, type]) => ({ key, size: bytesOf(type) }))
  const parts = new Set<string>()
  for (const { key, size } of sizes.toSorted((a, b) => b.size - a.size)) {
    packed[key] = { type: [['undeclared']], writers: packed[key]!.writers }
    bytes -= size - bytesOf(packed[key])
    parts.add(nameOf(schema.outline, key))
    if (!fits()) continue
    const message = `the packed types of ${[...parts].join(', ')} fit no batch of the log, so the store does not record them, and cannot notice that a field in them is replaced; raise the limit of frames or entries, or simplify these schemas`
    const text = encodeRecordedSchema({ ...schema, packed })
    if (text !== recorded) room.logger?.warn({ code: 'STORE_FRAME_LIMIT_LOW', parts: [...parts] }, message)
    return text
  }
  return encodeRecordedSchema({ ...schema, packed })
}

function bytesOf(type: RecordedType): number {
  return Buffer.byteLength(JSON.stringify(type))
}

function nameOf(outline: Outline, key: string): string {
  return outline[key.slice(0, key.indexOf('/'))]!.name
}
