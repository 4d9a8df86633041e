import { inspect } from 'node:util'
import { crc32 } from 'node:zlib'
import { isInstance, isPlainObject } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import { parseCall } from '../../protocol/history/call-options.ts'
import type { Engine } from '../../state-machine/engine.ts'
import { fromJson, parseJson } from './event-json.ts'
import { parseTime } from './parse-time.ts'

/** A line that is not blank. */
export interface Line {
  /** From 1, counting blank lines too. */
  readonly number: number
  readonly text: string
  /** Of this line and all before it. */
  readonly checksum: number
}

/** A validated event of a line. */
export interface LineEvent {
  readonly timeMs: number
  readonly record: Uint8Array
  readonly metadata: Uint8Array
}

/** A command writes at most 4 MiB, and JSON takes more room. */
const maxLineLength = 16_777_216
/** A later event would hold the time of the log. */
const maxAheadMs = 60_000
const keys: ReadonlySet<string> = new Set([
  'offset',
  'time',
  'timeMs',
  'type',
  'recordId',
  'tags',
  'data',
  'metadata',
])

/** The lines of UTF-8 text, in groups as they arrive. @throws STORE_IMPORT_INVALID */
export async function* linesOf(
  bytes: AsyncIterable<Uint8Array | string>,
): AsyncGenerator<Line[], void, undefined> {
  const decoder = new TextDecoder('utf-8', { fatal: true })
  let number = 0
  let checksum = 0
  let restBytes = 0
  let rest: Uint8Array[] = []
  const end = (lines: Line[]): void => {
    number += 1
    try {
      const text = decoder.decode(rest.length === 1 ? rest[0] : Buffer.concat(rest)).trim()
      if (text !== '') lines.push({ number, text, checksum: (checksum = crc32(text, checksum)) })
    } catch {
      throw invalidLine(number, 'it is not UTF-8; save the file in that encoding')
    }
    rest = []
    restBytes = 0
  }
  for await (const given of bytes) {
    const piece = Buffer.from(given)
    const lines: Line[] = []
    let start = 0
    for (let at; (at = piece.indexOf(10, start)) >= 0; start = at + 1) {
      rest.push(piece.subarray(start, at))
      end(lines)
    }
    rest.push(piece.subarray(start))
    restBytes += piece.length - start
    yield lines
    if (restBytes > maxLineLength) throw invalidLine(number + 1, `it is longer than ${maxLineLength} bytes`)
  }
  const last: Line[] = []
  end(last)
  yield last
}

/** @param nowMs - the present @throws STORE_IMPORT_INVALID */
export function eventOf({ number, text }: Line, engine: Engine<any>, nowMs: number): LineEvent {
  try {
    const json = parseJson(text)
    if (!isPlainObject(json)) throw new Error('expected one JSON object on each line')
    const stray = Object.keys(json).find((key) => !keys.has(key))
    if (stray !== undefined) throw new Error(`${quoted(stray)} is not one of ${[...keys].join(', ')}`)
    const { events } = engine
    const type = json['type'] as string
    const typeId = events.typeIdsOf(type)?.[0]
    if (typeId === undefined) throw new Error(`the definition has no event ${quoted(type)}`)
    if (![typeId, Number(typeId)].includes((json['recordId'] ?? typeId) as string))
      throw new Error(
        `its data is of the record id ${quoted(json['recordId'])}, and ${type} has ${typeId}; export it with this version, or remove "recordId" if both mean the same`,
      )
    const data = fromJson(json['data'], { fields: events.fieldsOf(typeId)! })
    const record = engine.encodeRecords([{ type, data }] as never)
    const [{ tags }] = events.written(record, 0) as [ReturnType<typeof events.written>[number]]
    const lost = [json['tags'] ?? []].flat().find((tag) => !tags.includes(tag as string))
    if (lost !== undefined)
      throw new Error(
        `the definition does not give it the tag ${quoted(lost)}; remove "tags" if that is intended`,
      )
    const given = fromJson(json['metadata'] ?? {}, undefined)
    const isEmpty = isPlainObject(given) && Object.keys(given).length === 0
    const metadata = isEmpty ? new Uint8Array() : parseCall({ metadata: given }, events, true)!.metadata
    return { timeMs: timeOf(json, nowMs), record, metadata }
  } catch (cause) {
    const hint = isInstance(cause, SyntaxError) ? '; expected one JSON object on each line' : ''
    throw invalidLine(number, (cause as Error).message + hint, cause)
  }
}

function timeOf({ time, timeMs: given }: Readonly<Record<string, unknown>>, nowMs: number): number {
  if ((time === undefined) === (given === undefined)) throw new Error('it needs either "time" or "timeMs"')
  const timeMs = Number.isSafeInteger(given) ? (given as number) : parseTime(time ?? given)
  if (timeMs < 0 || timeMs > nowMs + maxAheadMs) throw new Error('its time is before 1970 or in the future')
  return timeMs
}

function quoted(value: unknown): string {
  return inspect(value, { depth: 0, maxStringLength: 100 })
}

/** STORE_IMPORT_INVALID */
export function invalidLine(line: number, problem: string, cause?: unknown): StoreError {
  // A parser's message quotes the text.
  const printable = problem.replaceAll(/\p{Cc}/gu, '?')
  return new StoreError(
    'STORE_IMPORT_INVALID',
    `line ${line}: ${printable}`,
    { line },
    cause === undefined ? {} : { cause },
  )
}
