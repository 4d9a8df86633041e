import { type Engine, engineOf, type Request } from '../../src/state-machine/engine.ts'
import type { ByteWriter } from '../../src/schema/bytes/byte-writer.ts'
import { StoreError } from '../../src/errors.ts'

/** How much each name has, and what happened to it: the smallest state that shows what was done, and how often. */
interface Tally {
  readonly offset: number
  readonly hash: number
  readonly amounts: Readonly<Record<string, number>>
}

const { parse, stringify } = JSON
const bytesOf = (value: unknown): Uint8Array => Buffer.from(stringify(value))
const valueOf = (bytes: Uint8Array): unknown => parse(Buffer.from(bytes).toString())

/** Adds names up: an engine that is small enough to be seen through. */
export function tallyEngine(): Engine {
  const fold = (state: Tally, lines: readonly string[]): Tally => {
    const amounts = { ...state.amounts }
    for (const line of lines) {
      const [name, by] = parse(line) as [string, number]
      amounts[name] = (amounts[name] ?? 0) + by
    }
    return { offset: state.offset + lines.length, hash: 0, amounts }
  }
  const linesOf = (records: Uint8Array): string[] =>
    Buffer.from(records).toString().split('\n').filter(Boolean)
  const { schema, migrations, events } = engineOf({})
  const engine = {
    outline: {},
    usesEntities: () => false,
    schema,
    migrations,
    events,
    indexes: {
      postpone: (state: Tally) => state,
      areMissing: () => false,
      buildForFolds: () => [],
      buildAll: () => [],
    },
    empty: { offset: 0, hash: 0, amounts: {} } satisfies Tally,
    commands: new Map(['add', 'read', 'fail', 'count'].map((name) => [name, { every: undefined }])),
    inputNames: () => new Uint8Array(),
    encodeInput: (_command: string, input: unknown) => bytesOf(input),
    decodeAnswer: valueOf,
    decide(state: Tally, { command, input }: Request, _leading: unknown, out: ByteWriter) {
      const { name, by = 1, to = 0 } = valueOf(input) as { name: string; by?: number; to?: number }
      const has = state.amounts[name] ?? 0
      if (command === 'fail') throw new StoreError('STORE_RECORD_INVALID', `${name} is not welcome`)
      if (command === 'read') return { state, count: 0, answer: bytesOf(has), refused: false, again: false }
      const line = `${stringify([name, by])}\n`
      out.reserve(line.length)
      out.length += out.bytes.write(line, out.length)
      const again = command === 'count' && has + by < to
      return { state: fold(state, [line]), count: 1, answer: bytesOf(has + by), refused: false, again }
    },
    fold: (state: Tally, records: Uint8Array) => fold(state, linesOf(records)),
    imageOf: (state: Tally) => state.amounts,
    changes: () => ({}),
    growth: () => [].values(),
    heapPart: (state: Tally) => state,
    diskTables: [],
    recordsOf: (records: Uint8Array) => linesOf(records).map((line) => parse(line) as unknown),
    *snapshot(state: Tally) {
      yield bytesOf(state)
    },
    loader() {
      const pieces: Uint8Array[] = []
      return {
        add: (bytes: Uint8Array) => void pieces.push(Uint8Array.from(bytes)),
        finish: () => valueOf(Buffer.concat(pieces)) as Tally,
      }
    },
  } satisfies Partial<Record<keyof Engine, unknown>>
  return engine as unknown as Engine
}
