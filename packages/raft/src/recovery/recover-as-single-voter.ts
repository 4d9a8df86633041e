import {
  type Checked,
  checked,
  type Clock,
  type Epoch,
  fields,
  literal,
  matching,
  type Offset,
  optional,
  type RaftLog,
  type Snapshots,
  systemClock,
  withDefault,
  withMethods,
} from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import { controlBatch, ControlRecordType } from '../core/control-records.ts'
import { VoterHistory, type VoterHistoryStart } from '../core/voters/voter-history.ts'
import { namedVoterSchema, votersSchema } from '../core/voters/voter-schema.ts'
import { RaftError } from '../errors.ts'
import type { NamedVoter, Voter } from '../messages.ts'
import { loadVoters } from '../driver/storage/load-voters.ts'
import { startPoint } from '../driver/storage/start-point.ts'
import { checkOrigin } from '../driver/snapshots/check-origin.ts'
import { votersOf } from '../driver/snapshots/stored-snapshots.ts'

/**
 * Epochs that a recovery skips.
 *
 * The lost majority may have elected leaders that this log never saw. Their epochs must not be reused: two batches with the
 * same epoch and offset would make different logs look equal.
 */
const epochGap = 1_000_000

/** Options of {@link recoverAsSingleVoter}. */
export interface RecoveryOptions {
  /** The surviving node's log, open and not in use by a node. The caller closes it. */
  readonly log: RaftLog
  /** The node's snapshots, if it has any. A compacted log starts at the end of one, which names the voters. */
  readonly snapshots?: Snapshots
  /** The node's id, directory and endpoints. */
  readonly voter: NamedVoter
  /** The reason, which is recorded in the log. */
  readonly reason: string
  /** Confirms that records which only the lost voters had are lost. */
  readonly acceptDataLoss: true
  /** The bootstrap voters, for a log that names no voters. @default none */
  readonly voters?: readonly Voter[]
  /** Provides the record's timestamp. @default systemClock */
  readonly clock?: Clock
}

/** The result of a recovery. */
export interface Recovery {
  /** The voters that the log named before. */
  readonly previousVoters: readonly Voter[]
  /** Epoch that the log had reached. */
  readonly previousEpoch: Epoch
  /** Epoch of the record. When the node starts, it leads the next epoch. */
  readonly epoch: Epoch
  /** Offset of the record. Everything before it in this log is committed when the node leads, and nothing else is. */
  readonly offset: Offset
}

/**
 * Makes one node the only voter after a majority is permanently lost. The node must be stopped.
 *
 * In one write, it appends a VOTERS record with the reason, in an epoch far above any known here, and votes for this node in
 * that epoch. When the node starts, it becomes the leader and commits its whole log, including records that were never
 * acknowledged. **Committed records that this log lacks are lost**, so choose the survivor with the longest log (highest epoch
 * of the last batch, then highest end offset).
 *
 * The lost voters must never run on their old directories again while they can reach a majority of the old voters: they would
 * continue the old history. One that returns alone follows as an observer.
 *
 * @returns when it is on disk
 * @throws RAFT_OPTIONS_INVALID, RAFT_RECOVERY_REFUSED (the log is empty, the node is already the only voter, or it crashed
 *   while installing a snapshot), RAFT_SNAPSHOT_MISSING, RAFT_SNAPSHOT_FOREIGN: nothing is written; what `log.read` and `log.write` throw
 */
export async function recoverAsSingleVoter(options: RecoveryOptions): Promise<Recovery> {
  const { log, snapshots, voter, reason, voters = [], clock } = checkOptions(options)
  if (snapshots !== undefined) await checkOrigin(log, snapshots)
  const { snapshots: usable, isLogBehind } = startPoint(log, snapshots)
  const [newest] = usable
  if (isLogBehind) throw refused('it crashed while installing a snapshot: start it once, then stop it', voter)
  if (log.startOffset === log.endOffset && newest === undefined)
    throw refused('its log is empty: it was never part of a quorum', voter)
  const named = snapshots && newest && (await votersOf(snapshots, newest))
  const start = { base: named?.voters ?? voters, isRecorded: named !== undefined, records: [] }
  const history = await historyOf(log, newest?.endOffset ?? 0, { ...start, quorumId: named?.quorumId })
  const { voters: previousVoters, quorumId } = history
  const isAlone = previousVoters.length === 1 && previousVoters[0]?.directoryId === voter.directoryId
  if (isAlone && previousVoters[0]?.id === voter.id) throw refused('it is already the only voter', voter)

  const previousEpoch = Math.max(log.hardState?.epoch ?? 0, log.epochs.at(-1)?.epoch ?? newest?.epoch ?? 0)
  const epoch = previousEpoch + epochGap
  const offset = log.endOffset
  const record = {
    type: ControlRecordType.voters,
    version: 0,
    ...(quorumId === undefined ? {} : { quorumId }),
    voters: [voter],
    recovery: { previousVoters, previousEpoch, reason },
  } as const
  await log.write({
    batches: [controlBatch(record, offset, epoch, clock.wallTime())],
    hardState: { ...log.hardState, epoch, vote: { id: voter.id, directoryId: voter.directoryId } },
  })
  return { previousVoters, previousEpoch, epoch, offset }
}

async function historyOf(log: RaftLog, from: Offset, base: VoterHistoryStart): Promise<VoterHistory> {
  let history: VoterHistory | undefined
  await loadVoters(log, from, base, (found) => (history = new VoterHistory(found)))
  assertInvariant(history !== undefined, 'a log that was read has a history')
  return history
}

const optionsSchema = fields({
  log: withMethods<RaftLog>('read', 'write'),
  snapshots: optional(withMethods<Snapshots>('contents')),
  voter: namedVoterSchema,
  reason: matching<string>(
    'text of 1 to 1000 characters',
    (given) => typeof given === 'string' && given.trim() !== '' && given.length <= 1_000,
  ),
  acceptDataLoss: literal(true),
  voters: optional(votersSchema),
  clock: withDefault(withMethods<Clock>('wallTime'), systemClock),
})

function checkOptions(options: RecoveryOptions): Checked<typeof optionsSchema> {
  return checked(
    optionsSchema,
    options,
    (flaws) => new RaftError('RAFT_OPTIONS_INVALID', `invalid recovery: ${flaws}`),
  )
}

function refused(why: string, { id }: Voter): RaftError {
  return new RaftError('RAFT_RECOVERY_REFUSED', `cannot make node ${id} the only voter: ${why}`, { id })
}
