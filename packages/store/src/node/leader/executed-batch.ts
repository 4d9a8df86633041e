import type { Announcement, Answered, Batch } from '../../protocol/batch-codec.ts'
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

/** A batch without its place in the log. */
export type Piece = Omit<Batch, 'id' | 'previous' | 'now'>

const noHistory = { metadata: [], receipts: [] } as const

/**
 * Splits a transaction into batches with at most `maxBytes` of records and tags. The last one has everything else.
 *
 * @param tags - undefined if the log stores none
 */
export function* piecesOf(
  { answered, announced, history }: ExecutedBatch,
  records: Uint8Array,
  tags: Uint8Array | undefined,
  maxBytes: number,
): Generator<Piece, void, undefined> {
  const total = records.length + (tags?.length ?? 0)
  for (let from = 0; from === 0 || from < total; from += maxBytes) {
    const isContinued = from + maxBytes < total
    const part = tags?.subarray(
      Math.max(0, from - records.length),
      Math.max(0, from + maxBytes - records.length),
    )
    const rest = isContinued
      ? { answered: [], announced: [], history: undefined }
      : { answered, announced, history }
    const hasTags = part !== undefined && (part.length > 0 || rest.history?.mark !== undefined)
    const piece = {
      continues: from > 0,
      isContinued,
      records: records.subarray(from, from + maxBytes),
      ...rest,
    }
    yield hasTags ? { ...piece, history: { ...(rest.history ?? noHistory), tags: part } } : piece
  }
}
