import type { Announcement, Answered } from '../../protocol/batch-codec.ts'
import type { Receipt } from '../../protocol/history/history-entry.ts'
import type { HistoryMark, MetadataRange } from '../../protocol/history/batch-history.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { PendingCommand } from './pending-command.ts'

/** Commands that were executed in sequence and are appended to the log together. */
export interface ExecutedBatch {
  readonly now: number
  /** The state after all of them. */
  state: State
  readonly answered: Answered[]
  answerBytes: number
  readonly announced: Announcement[]
  readonly commands: PendingCommand[]
  /** Commands that wrote nothing and read this batch's state. */
  readonly unwritten: PendingCommand[]
  history:
    | { mark?: HistoryMark; readonly metadata: MetadataRange[]; readonly receipts: Receipt[] }
    | undefined
}

/** A batch without commands, on top of `state`. */
export function emptyBatch(state: State, now: number): ExecutedBatch {
  return {
    now,
    state,
    answered: [],
    answerBytes: 0,
    announced: [],
    commands: [],
    unwritten: [],
    history: undefined,
  }
}
