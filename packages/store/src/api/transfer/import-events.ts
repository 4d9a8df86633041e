import { errorCode } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import type { StoreNode } from '../../assembly/store-node.ts'
import type { Store } from '../../assembly/store.ts'
import { type Call, parseCall } from '../../protocol/history/call-options.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import { Refusal } from '../../state-machine/commands/refusal.ts'
import { importCommand, type ImportProgress } from '../../state-machine/system/import-command.ts'
import { type BackupSource, readSource, resolved } from '../backup/backup-io.ts'
import { nodeOf } from '../node-of.ts'
import { eventOf, invalidLine, type Line, type LineEvent, linesOf } from './read-event-lines.ts'

/** Consecutive events with one time and one metadata, which one command writes. */
interface Group extends Omit<LineEvent, 'record'> {
  /** The events before it. */
  readonly count: number
  readonly line: number
  readonly records: Uint8Array[]
  bytes: number
  checksum: number
}

const maxGroupBytes = 65_536
/** The commands in flight. */
const maxWindow = 1_000
const maxWindowBytes = 1_048_576
const noBytes = new Uint8Array()
const eventFaults: ReadonlySet<string | undefined> = new Set([
  'STORE_COMMAND_FAILED',
  'STORE_EVENT_TOO_LARGE',
  'STORE_ROW_MISSING',
  'STORE_RECORD_INVALID',
  'STORE_TRANSACTION_TOO_LARGE',
  'STORE_UNIQUE_VIOLATION',
])

/**
 * Writes the events of a file of JSON Lines, as from `exportEvents`, into a permanent history that has no other events. They keep
 * their order, times and metadata, and get new offsets. Their data are stored values, on which no transform runs; their `changes` run.
 *
 * A file is validated whole before anything is written, and a stream as it is read. After any failure, call it again with the same
 * lines: it skips those that the store has.
 *
 * @returns the events that this call has written, and those that it has skipped
 * @throws STORE_IMPORT_INVALID, with `details.line`; STORE_IMPORT_CONFLICT: the history has other events, or began with other
 *   lines; STORE_BACKUP_IO; what `execute` throws; the signal's reason
 */
export async function importEvents<D extends Definition>(
  store: Store<D>,
  from: BackupSource,
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<{ readonly imported: number; readonly skipped: number }> {
  const node = nodeOf(store, 'importEvents')
  from = resolved(from)
  const writer = new ImportWriter(node)
  const begun = await writer.begin()
  const parse = (line: Line): LineEvent => eventOf(line, node.engine, node.parts.clock.wallTime())
  async function* newLines(): AsyncGenerator<Line, void, undefined> {
    let count = 0
    for await (const lines of linesOf(readSource(from, signal))) {
      for (const line of lines) {
        if (++count === begun.count && line.checksum !== begun.checksum) throw otherLines(begun)
        if (count > begun.count) yield line
      }
    }
    if (count < begun.count) throw otherLines(begun)
  }
  if (typeof from === 'string') for await (const line of newLines()) parse(line)
  for await (const line of newLines()) if (writer.add(line, parse(line))) await writer.flush()
  await writer.flush()
  return { imported: writer.count - begun.count, skipped: begun.count }
}

/** Sends the events of an import in windows of concurrent commands, each of which must continue the one before. */
class ImportWriter {
  /** The events that were added, including those of earlier calls. */
  count = 0
  readonly #node: StoreNode<any>
  #progress!: ImportProgress
  #groups: Group[] = []
  #bytes = 0

  constructor(node: StoreNode<any>) {
    this.#node = node
  }

  async begin(): Promise<ImportProgress> {
    const nothing = { count: 0, checksum: 0, records: noBytes, isChecked: false }
    this.#progress = (await this.#send(nothing, this.#optionsOf(noBytes))) as ImportProgress
    this.count = this.#progress.count
    return this.#progress
  }

  /** @returns whether the window is full */
  add({ number: line, checksum }: Line, { timeMs, record, metadata }: LineEvent): boolean {
    let group = this.#groups.at(-1)
    if (
      group?.timeMs !== timeMs ||
      // An event that nearly fills a frame must be sent alone.
      Math.max(group.bytes, record.length) >= maxGroupBytes ||
      Buffer.compare(group.metadata, metadata) !== 0
    )
      this.#groups.push(
        (group = { count: this.count, line, timeMs, metadata, records: [], bytes: 0, checksum }),
      )
    group.records.push(record)
    group.bytes += record.length
    group.checksum = checksum
    this.count += 1
    this.#bytes += record.length + metadata.length
    return (
      this.#groups.length >= Math.min(maxWindow, this.#node.parts.limits.maxPendingCommands / 2) ||
      this.#bytes >= maxWindowBytes
    )
  }

  /** The first command of each round has a condition. The others are refused if any record comes between, and go again. */
  async flush(): Promise<void> {
    while (this.#groups.length > 0) {
      const results = await Promise.allSettled(
        this.#groups.map((group, index) => this.#write(group, index === 0)),
      )
      const [first] = results
      if (first?.status === 'rejected') throw explained(first.reason, this.#groups[0]!)
      for (const result of results)
        if (result.status === 'fulfilled' && !(result.value instanceof Refusal)) this.#progress = result.value
      if (first?.value instanceof Refusal) throw conflict('another import writes to the store')
      // A command whose result was lost may have been committed.
      if (results.some(({ status }) => status === 'rejected')) await this.#resynchronize()
      this.#groups = this.#groups.filter(({ count }) => count >= this.#progress.count)
    }
    this.#bytes = 0
  }

  async #resynchronize(): Promise<void> {
    const { count } = this
    const progress = await this.begin()
    this.count = count
    if (!this.#groups.some((group) => group.checksum === progress.checksum))
      throw conflict('another import writes to the store')
  }

  #write(
    { count, checksum, timeMs, records, metadata }: Group,
    isChecked: boolean,
  ): Promise<ImportProgress | Refusal> {
    const after = isChecked ? Math.max(this.#progress.end, this.#node.historyStart ?? 0) : undefined
    return this.#send(
      { count, checksum, timeMs, records: Buffer.concat(records), isChecked },
      this.#optionsOf(metadata, after),
    )
  }

  #optionsOf(metadata: Uint8Array, after?: number): Call {
    const { condition } =
      (after !== undefined && parseCall({ unchanged: { after } }, this.#node.engine.events, true)) || {}
    return { isFromNode: true, condition, idempotencyKey: undefined, metadata }
  }

  #send(input: object, options: Call): Promise<ImportProgress | Refusal> {
    const { engine, commands } = this.#node
    const take = (answer: Uint8Array): ImportProgress | Refusal =>
      engine.decodeAnswer(answer) as ImportProgress | Refusal
    return commands.call(importCommand, engine.encodeInput(importCommand, input), take, options)
  }
}

function explained(error: unknown, { line, records }: Group): unknown {
  if (errorCode(error) === 'STORE_CONDITION_FAILED')
    return conflict(
      `the history has another event, at offset ${String((error as StoreError).details['offset'])}`,
    )
  const which = records.length === 1 ? 'it' : `one of the ${records.length} events from here on`
  return eventFaults.has(errorCode(error))
    ? invalidLine(line, `${which} cannot be written: ${(error as Error).message}`, error)
    : error
}

function otherLines({ count }: ImportProgress): StoreError {
  return conflict(`the store has imported ${count} events, and these lines do not begin with the same ones`)
}

function conflict(why: string): StoreError {
  return new StoreError(
    'STORE_IMPORT_CONFLICT',
    `cannot import: ${why}. Import into a new store, before it serves`,
  )
}
