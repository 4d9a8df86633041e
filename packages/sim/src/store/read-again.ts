import { errorCode } from '@quorate/base'
import type { PastRecord } from '@quorate/store'
import type { Monitor } from '../cluster/monitor.ts'
import { Violation } from '../checks/violation.ts'
import type { CommandHistory } from './command-history.ts'
import type { ledgers, Release } from './ledger.ts'

/** A running store, with any definition. */
interface PastStore {
  readonly offset: number
  history(options: {
    readonly after: number
    readonly until: number
  }): AsyncIterable<{ [R in Release]: PastRecord<(typeof ledgers)[R]> }[Release]>
}

/** Records that are read at once. */
const count = 20

/** Reads part of the history on one node. It must be unchanged, or reported as compacted. */
export async function readAgain(store: PastStore, commands: CommandHistory, monitor: Monitor): Promise<void> {
  const { reach } = monitor
  // Vary the starting point.
  const after = Math.floor((store.offset * (store.offset % 10)) / 10)
  try {
    for await (const { offset, record } of store.history({ after, until: after + count })) {
      reach.recordsReadAgain += 1
      if (record.type !== 'done' && record.type !== 'counted') continue
      monitor.check(() => commands.carriedOut(record.data.id, offset - 1))
    }
  } catch (error) {
    const code = errorCode(error)
    if (code === 'STORE_HISTORY_GONE') reach.historiesGone += 1
    if (code === 'INVARIANT_BROKEN') monitor.report(new Violation('history is readable', String(error)))
  }
}
