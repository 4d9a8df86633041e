import { z } from 'zod'
import { StoreError } from '../../errors.ts'
import type { CommandAt } from '../../schema/definition/parts.ts'
import { command } from '../commands/command.ts'
import { transactionOf } from '../commands/transaction.ts'
import { consumerName, type ConsumerStatus, messages } from './consumer-command.ts'
import { recordFailure } from './consumer-failing.ts'
import { ConsumerLease, heard, type Silence } from './consumer-lease.ts'
import { afterAsking, afterTaking, type Queries, queriesAt } from './consumer-queries.ts'
import { advanceSchema, type ConsumerRow, ConsumerRows, pausedHolder } from './consumer-rows.ts'
import { parkSkipped } from './consumer-skip.ts'
import { afterGivingUp, afterSilence, afterStalling, afterTrying, type TrialRow } from './consumer-trial.ts'

/** No definition can have a command of this name. */
export const consumersCommand = '.consumers'

/** The most characters that are kept of a failure's code and message. */
export const failureLimits = { code: 64, message: 500 } as const
export const diedMessage = 'the process of the holder has ended or blocked while it handled this event'
const pendingPerPage = 8_192

const { holder, offset } = advanceSchema.shape
const start = offset.or(z.literal('now'))
const events = z.array(z.tuple([offset, z.int().nonnegative()]).readonly()).readonly()
const texts = z.array(z.string()).readonly()
const claim = z.object({
  kind: z.literal('claim'),
  holder,
  /** A renewal never takes the name. */
  isRenewal: z.boolean(),
  leaseMs: z.number().positive(),
  after: start,
  query: z
    .array(z.object({ tags: texts, typeIds: texts }))
    .min(1)
    .readonly(),
  /** Only a leader of release 0.13 reads it, and requires it. */
  needsAllMembers: z.boolean(),
  nodeId: z.int().optional(),
  /** The position at which the process last saw its own query recorded. */
  coveredUntil: offset.optional(),
  seen: z.object({ holder: z.int(), beat: z.int(), ms: z.number() }).optional(),
})
const fail = z.object({
  kind: z.literal('fail'),
  holder,
  offset,
  code: z.string().max(failureLimits.code),
  message: z.string().max(failureLimits.message),
  pauses: z.boolean(),
  isBatch: z.boolean().optional(),
  /** The holder cannot park the event, and ends. */
  isFull: z.boolean().optional(),
  /** The call has stalled, and the holder lets its lease run out. */
  yields: z.boolean().optional(),
})
const request = z.discriminatedUnion('kind', [
  claim,
  /** `events` become pending as the position passes them. */
  z.object({ kind: z.literal('commit'), advance: advanceSchema, parks: z.boolean(), events }),
  /** Pending events that are gone, and the new times of others. */
  z.object({
    kind: z.literal('reschedule'),
    holder,
    removed: z.array(offset).readonly(),
    events,
    /** The suspect that is in a call; 0 ends the trial. */
    trying: offset.or(z.literal('none')).optional(),
  }),
  z.object({ kind: z.literal('pending'), after: offset }),
  fail,
  z.object({ kind: z.literal('message') }),
  z.object({ kind: z.literal('replay'), offsets: z.array(offset).readonly().optional() }),
  z.object({ kind: z.literal('discard'), offsets: z.array(offset).readonly().optional() }),
  z.object({ kind: z.literal('skip'), position: offset, unread: offset.optional() }),
  z.object({ kind: z.literal('seek'), position: offset, to: start }),
  z.object({ kind: z.literal('pause') }),
  z.object({ kind: z.literal('resume') }),
])

/** What a process asks of a consumer, beside a `ConsumerRequest`. */
export type ConsumersRequest = z.output<typeof request>

/** The result of a claim. */
export interface Claimed extends ConsumerStatus {
  readonly parked: readonly number[]
  /** The leader's time. */
  readonly nowMs: number
  readonly leaseMs: number
  readonly silence: Silence
  /** How the recorded query compared with the caller's, before the claim. */
  readonly recorded: 'same' | 'other' | 'unknown'
  readonly queries: Queries
  readonly hasPending: boolean
  readonly trial?: TrialRow
}

/** Handles a {@link ConsumersRequest}. */
export const consumers = command(
  { heard, messages },
  { name: consumerName, request },
  (tx, { name, request: asked }, at): object | number | void => {
    const { systemRows } = transactionOf(tx)
    const rows = new ConsumerRows(systemRows, name)
    if (asked.kind === 'claim') {
      const onDeath = (fatal: number): void => {
        recordFailure(rows, { offset: fatal, timeMs: at.now, code: 'STORE_CONSUMER_DIED' })
        tx.messages.set(name, { offset: fatal, message: diedMessage })
      }
      return claimed(rows, new ConsumerLease(rows, name, tx.heard, at), asked, at, onDeath)
    }
    if (asked.kind === 'pending') return rows.pending.page(asked.after, pendingPerPage)
    if (asked.kind === 'message') return tx.messages.get(name)
    if (asked.kind === 'commit') {
      rows.assertAllows(asked.advance, at.now)
      rows.advance(asked.advance, asked.parks)
      return rows.pending.change(asked.events)
    }
    if ('holder' in asked) rows.assertHeldBy(asked.holder)
    const { row } = rows
    if (row === undefined) throw unknownConsumer(name)
    if ('position' in asked && asked.position !== rows.settled) {
      const message = `the consumer ${JSON.stringify(name)} is at position ${rows.settled}, not ${asked.position}; nothing was changed`
      throw new StoreError('STORE_CONSUMER_MOVED', message)
    }
    switch (asked.kind) {
      case 'reschedule': {
        if (asked.trying !== undefined) recordTry(rows, asked.holder, asked.trying)
        const changes = [...asked.removed.map((each) => [each, undefined] as const), ...asked.events]
        // An event that waits for its deadline is not failing, and must not be reported as stuck.
        const failed = rows.failure?.offset
        if (asked.events.some(([each, dueMs]) => each === failed && dueMs > at.now)) rows.deleteFailure()
        return rows.pending.change(changes.filter(([each]) => rows.pending.has(each)))
      }
      case 'fail':
        tx.messages.set(name, { offset: asked.offset, message: asked.message })
        return fails(rows, asked, at.now)
      case 'replay':
      case 'discard':
        return rows.changeParked(asked.kind, asked.offsets)
      case 'skip': {
        const skipped = parkSkipped(rows, name, asked.unread, at.now)
        rows.set(fenced(rows.row!))
        return skipped
      }
      case 'seek':
        return seek(rows, asked.to === 'now' ? at.offset : asked.to, at.offset)
      case 'pause':
        return rows.set({ ...row, holder: pausedHolder })
      case 'resume': {
        const { isPausedByFailure: _, ...resumed } = row
        return row.holder === pausedHolder ? rows.set({ ...resumed, holder: 0 }) : undefined
      }
    }
  },
)

/** STORE_CONSUMER_UNKNOWN */
export function unknownConsumer(name: string): StoreError {
  return new StoreError('STORE_CONSUMER_UNKNOWN', `there is no consumer ${JSON.stringify(name)}`)
}

function claimed(
  rows: ConsumerRows,
  lease: ConsumerLease,
  asked: z.output<typeof claim>,
  at: CommandAt,
  onDeath: (offset: number) => void,
): Claimed {
  const { holder: own, isRenewal, leaseMs, after, nodeId, coveredUntil = Infinity, seen } = asked
  rows.heardFrom(own)
  const { row } = rows
  const query = JSON.stringify(asked.query.map(({ tags, typeIds }) => ({ tags, typeIds })))
  const position = row?.position ?? (after === 'now' ? at.offset : after)
  const before = row === undefined ? queriesAt(position, query, at.offset) : rows.queries
  let queries = isRenewal ? before : afterAsking(before, query, Math.min(position, coveredUntil))
  const isUnrecorded = row?.holder === own && row.isRecorded !== true
  if (isUnrecorded || (!isRenewal && lease.isFreeFor(own, seen))) {
    if (row !== undefined && row.holder > 0 && row.holder !== own) {
      const { trial, fatal } = afterSilence(rows.trial, row.holder, at.offset, (each) => rows.isWaiting(each))
      rows.setTrial(trial)
      if (fatal !== undefined) onDeath(fatal)
    }
    lease.grant({ position, holder: own, leaseMs, isRecorded: true, ...(nodeId !== undefined && { nodeId }) })
    queries = afterTaking(queries, query, position)
  }
  if (queries !== before || (row === undefined && !isRenewal)) rows.setQueries(queries)
  lease.renew(own)
  return {
    ...rows.parked,
    holder: rows.row?.holder ?? 0,
    position,
    nowMs: at.now,
    leaseMs: rows.row?.leaseMs ?? leaseMs,
    silence: lease.silence(seen),
    recorded: before.current === query || isUnrecorded ? 'same' : before.current === '' ? 'unknown' : 'other',
    queries,
    hasPending: !rows.pending.isEmpty,
    ...(rows.trial && { trial: rows.trial }),
  }
}

function fails(rows: ConsumerRows, asked: z.output<typeof fail>, timeMs: number): void {
  const { offset: failed, code, pauses, isBatch, isFull, yields } = asked
  const { row, trial } = rows
  recordFailure(rows, { offset: failed, timeMs, code, ...(isBatch === true && { isBatch }) })
  if (isFull === true) rows.set({ ...row!, isFull })
  if (pauses) rows.set({ ...row!, holder: pausedHolder, isPausedByFailure: true })
  if (trial === undefined) return
  if (pauses) rows.setTrial(afterGivingUp(trial, failed))
  else if (yields === true) rows.setTrial(afterStalling(trial, failed))
}

function recordTry(rows: ConsumerRows, own: number, tried: number | 'none'): void {
  const { trial } = rows
  rows.setTrial(tried === 0 ? undefined : trial && afterTrying(trial, own, tried))
}

function seek(rows: ConsumerRows, position: number, present: number): void {
  const { current } = rows.queries
  const { parked } = rows.parked
  rows.forgetProgress()
  rows.setQueries(queriesAt(position, current, present))
  // Discard the parked events after the new position, because they are delivered again anyway.
  rows.changeParked(
    'discard',
    parked.filter((each) => each > position),
  )
  rows.set({ ...fenced(rows.row!), position })
}

/** Takes the name from its holder, which must then ask for it again. A paused consumer stays paused. */
function fenced(row: ConsumerRow): ConsumerRow {
  return { ...row, holder: Math.min(0, row.holder) }
}
