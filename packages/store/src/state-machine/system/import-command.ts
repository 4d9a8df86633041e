import { z } from 'zod'
import { command } from '../commands/command.ts'
import { refuse } from '../commands/refusal.ts'
import { transactionOf } from '../commands/transaction.ts'

/** No definition can have a command of this name. */
export const importCommand = '.import'

/** How far an import has come. */
export interface ImportProgress {
  /** The events that it has written, and a checksum of their lines. */
  readonly count: number
  readonly checksum: number
  /** The offset after its last write. */
  readonly end: number
}

const fields = {
  /** The events before these. */
  count: z.int().nonnegative(),
  /** Of all lines, including these. */
  checksum: z.int(),
  /** The leader gives the command a batch with this time. */
  timeMs: z.int().nonnegative().optional(),
  /** Without any, it only reports the progress. */
  records: z.instanceof(Uint8Array),
  /** A condition of the call shows that no other event has come since the last import. Otherwise no record may have. */
  isChecked: z.boolean(),
}

/** Writes the next events of an import together with its progress, or refuses if they are not the next. */
export const importEventsCommand = command({}, fields, (tx, { count, checksum, records, isChecked }, at) => {
  const transaction = transactionOf(tx)
  const before = (transaction.systemRows.get('import') ?? { count: 0, checksum: 0, end: 0 }) as ImportProgress
  if (records.length === 0) return before
  if (before.count !== count || (!isChecked && before.end !== at.offset)) return refuse('not-next')
  const written = transaction.writeEvents(records)
  const after: ImportProgress = { count: count + written, checksum, end: at.offset + 1 }
  transaction.systemRows.set('import', after)
  return after
})
