import { access } from 'node:fs/promises'
import { basename, dirname, resolve } from 'node:path'
import { type Batch, nextOffset, type Offset } from '@quorate/base'
import { inspectPartitionLog } from '@quorate/broker/internal'
import { type Log as StoredLog, LogError, openLog } from '@quorate/log'
import { layoutOf } from '../../directory/layout.ts'
import { currentLogPath } from '../../directory/migration/old-log.ts'
import { ServerError } from '../../errors.ts'
import { batchColumns, batchJson, batchLine, summaryLine, summaryOf } from '../../render/batch-view.ts'
import type { Terminal } from '../terminal.ts'

/** What `quorate log dump` was called with. */
export interface DumpLogCommand {
  /** Data directory of a node, or the directory of a log, of the partitions or of one partition. */
  readonly directory: string
  /** Which log of the directory. @default 'log' */
  readonly name?: string
  /** Offset to begin with. @default the log's start */
  readonly from?: Offset
  /** Offset to stop before. @default the log's end */
  readonly to?: Offset
  /** One JSON document a line instead of a table. */
  readonly json?: boolean
  /** Read and verify everything, and print only what it comes to. */
  readonly verify?: boolean
}

type Log = Pick<StoredLog, 'endOffset' | 'startOffset'> & {
  read(from: Offset, options?: { readonly maxBytes?: number }): Promise<readonly Batch[]>
}

/**
 * Prints and verifies the batches of a log that no process has open. It changes only the lock.
 *
 * A damaged log is printed as far as it can be trusted, and then the command fails with the damage.
 *
 * @throws USAGE (`--from` after `--to`), LOG_NOT_FOUND, LOG_LOCKED, LOG_DAMAGED, LOG_CORRUPT, LOG_OFFSET_OUT_OF_RANGE, LOG_IO
 */
export async function dumpLogCommand(command: DumpLogCommand, terminal: Terminal): Promise<void> {
  const { json = false, verify = false } = command
  const path = await logPathOf(command.directory)
  const { name } = command
  await using log =
    (await inspectPartitionLog(path, name ?? 'log')) ??
    (await inspectPartitionLog(dirname(resolve(path)), name ?? basename(resolve(path))).catch(
      unlessForbidden,
    )) ??
    (await openLog({ path, ...(name !== undefined && { name }), readOnly: true, allowDamaged: true }))
  const { from, to } = rangeOf(command, log)
  const summary = summaryOf(from)
  if (!json && !verify) terminal.print(batchColumns, 'bold')
  for await (const batch of batchesOf(log, from, to)) {
    terminal.signal.throwIfAborted()
    summary.add(batch)
    if (verify) continue
    terminal.print(json ? JSON.stringify(batchJson(batch)) : batchLine(batch))
    await terminal.drained?.()
  }
  if (verify) terminal.print(json ? JSON.stringify(summary.totals()) : summaryLine(summary.totals()))
  else if (!json) terminal.print(summaryLine(summary.totals()), 'dim')
  if ('recovery' in log) failIfDamaged(path, log)
  else if (log.isDamaged)
    throw new LogError('LOG_DAMAGED', `the log in ${path} may have lost records; run quorate salvage`)
}

/** A node keeps its metadata log in the store below its own directory. */
async function logPathOf(directory: string): Promise<string> {
  return access(layoutOf(directory).identity).then(
    () => currentLogPath(directory),
    () => directory,
  )
}

/** The parent of a log's directory need not be readable. */
function unlessForbidden(error: unknown): undefined {
  if (!(error instanceof LogError) || error.code !== 'LOG_NOT_WRITABLE') throw error
}

function rangeOf(command: DumpLogCommand, log: Log): { readonly from: Offset; readonly to: Offset } {
  const { startOffset, endOffset } = log
  const { from = startOffset, to = endOffset } = command
  if (from < startOffset || from > endOffset)
    throw new LogError(
      'LOG_OFFSET_OUT_OF_RANGE',
      `cannot start at offset ${from}: the log ranges from ${startOffset} to ${endOffset}`,
    )
  if (from > to) throw new ServerError('USAGE', `--from ${from} is greater than --to ${to}`, 'Swap them')
  return { from, to: Math.min(to, endOffset) }
}

async function* batchesOf(log: Log, from: Offset, to: Offset): AsyncGenerator<Batch> {
  for (let position = from; position < to;) {
    for (const batch of await readUntilDamage(log, position)) {
      if (batch.baseOffset >= to) return
      yield batch
      position = nextOffset(batch)
    }
  }
}

/** A read that hits damage returns nothing, so read single batches to get those before it. */
async function readUntilDamage(log: Log, position: Offset): Promise<readonly Batch[]> {
  try {
    return await log.read(position)
  } catch (error) {
    if (error instanceof LogError && error.code === 'LOG_CORRUPT') return log.read(position, { maxBytes: 0 })
    throw error
  }
}

function failIfDamaged(path: string, { recovery }: StoredLog): void {
  if (recovery.state !== 'damaged') return
  const what = recovery.findings.map(({ file, detail }) =>
    file === undefined ? detail : `${file}: ${detail}`,
  )
  throw new LogError('LOG_DAMAGED', `the log in ${path} is damaged: ${what.join('; ')}`)
}
