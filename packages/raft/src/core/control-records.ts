import {
  type Batch,
  BatchAttribute,
  checked,
  type Epoch,
  fields,
  literal,
  type Offset,
  optional,
} from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { NodeId, Voter } from '../messages.ts'
import type { NamedQuorum } from './voters/voter-history.ts'
import { nameSchema, votersSchema } from './voters/voter-schema.ts'

/** Kafka's control record type numbers. They are never reused. */
export const ControlRecordType = { leaderChange: 2, voters: 6 } as const

/** The first record of every epoch. It gives the leader a record of its own epoch to commit (Raft §5.4.2 and §8). */
export interface LeaderChangeRecord {
  readonly type: typeof ControlRecordType.leaderChange
  readonly version: 0
  readonly leaderId: NodeId
  readonly voters: readonly NodeId[]
  readonly grantedBy: readonly NodeId[]
}

/** Sets the voters from its own offset on (KIP-853). One record adds or removes at most one voter. */
export interface VotersRecord {
  readonly type: typeof ControlRecordType.voters
  readonly version: 0
  /** The quorum that owns this log. Its first leader generates the id, which never changes. */
  readonly quorumId?: string
  /** Ascending by id, each id once. */
  readonly voters: readonly Voter[]
  /** Set if an operator made one node the only voter after the majority was lost. */
  readonly recovery?: VotersRecovery
}

/** The audit record of a recovery from a lost majority. */
export interface VotersRecovery {
  readonly previousVoters: readonly Voter[]
  /** Epoch that the log had reached. */
  readonly previousEpoch: Epoch
  /** The reason that the operator gave. */
  readonly reason: string
}

/** Records of the consensus layer. Each is a batch of its own, marked with {@link BatchAttribute.control}. */
export type ControlRecord = LeaderChangeRecord | VotersRecord

const votersRecordSchema = fields({
  version: literal(0),
  quorumId: optional(nameSchema),
  voters: votersSchema,
})

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** Control records are rare and read by people in dumps, so their payload is JSON. */
function encodeControlRecord(record: ControlRecord): Uint8Array {
  return encoder.encode(JSON.stringify(record))
}

/** Whether `batch` belongs to the consensus layer, so that a state machine only counts its offsets. */
export function isControlBatch(batch: Batch): boolean {
  return (batch.attributes & BatchAttribute.control) !== 0
}

/** A batch that holds `record` alone. */
export function controlBatch(
  record: ControlRecord,
  baseOffset: Offset,
  epoch: Epoch,
  timestampMs: number,
): Batch {
  const payload = encodeControlRecord(record)
  return { baseOffset, count: 1, epoch, timestampMs, attributes: BatchAttribute.control, payload }
}

/** Whether this version can decode `batch`. The voter set must never be guessed, so a log holds only readable batches. */
export function isReadable(batch: Batch): boolean {
  return !isControlBatch(batch) || readControlBatch(batch) !== undefined
}

/**
 * The quorum and the voters that `batch` names; `undefined` for other records.
 *
 * @throws InvariantError unless it is readable
 */
export function votersIn(batch: Batch): NamedQuorum | undefined {
  if (!isControlBatch(batch)) return undefined
  const record = readControlBatch(batch)
  assertInvariant(record !== undefined, 'this version can read every control record in the log')
  return record === 'other' ? undefined : record
}

/** Decodes the voters record of a control batch; `undefined` if it is unreadable. */
function readControlBatch({ payload }: Batch): NamedQuorum | 'other' | undefined {
  try {
    const record: unknown = JSON.parse(decoder.decode(payload))
    if (!isOfType(record, ControlRecordType.voters)) return 'other'
    const { quorumId, voters } = checked(votersRecordSchema, record, (flaws) => new TypeError(flaws))
    return { quorumId, voters }
  } catch {
    return undefined
  }
}

function isOfType(record: unknown, type: number): boolean {
  return typeof record === 'object' && record !== null && 'type' in record && record.type === type
}
