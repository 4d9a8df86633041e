import { readBatchHeader, stampBatch } from '@quorate/kafka-protocol'
import { failure, type PartitionFailure, type PartitionResult } from '../partition/failure.ts'
import { encodeMarker } from '../partition/marker.ts'
import type { ProducerBatch } from '../partition/producer-entry.ts'
import { type ValidBatch, validateBatch } from '../partition/validate-batch.ts'
import { leadershipLost, type LedReplica, ledReplica, type RequestContext } from './led-replica.ts'
import type { Appended, AppendRequest, MarkerRequest } from './replicas.ts'

/** Where a batch is in the log, unless the log has been rolled back since. */
interface Position extends Pick<ProducerBatch, 'baseOffset' | 'lastOffsetDelta' | 'maxTimestamp'> {
  readonly rollbacks: number
}

/** Gives the batch of a request its offsets and queues it, or finds the original of a duplicate. */
type Enqueue<Request> = (
  context: RequestContext,
  led: LedReplica,
  request: Request,
) => Promise<Position | PartitionFailure>

/** Implements `Replicas.append`. */
export function append(context: RequestContext, request: AppendRequest): Promise<PartitionResult<Appended>> {
  return write(context, request, enqueueBatch)
}

/** Implements `Replicas.writeMarker`. */
export async function writeMarker(
  context: RequestContext,
  request: MarkerRequest,
): Promise<PartitionResult<Appended>> {
  const { producerId, producerEpoch, coordinatorEpoch } = request
  const isValid =
    isBetween(producerId, 0, Number.MAX_SAFE_INTEGER) &&
    isBetween(producerEpoch, 0, 2 ** 15 - 1) &&
    isBetween(coordinatorEpoch, -1, 2 ** 31 - 1)
  if (isValid) {
    const batch = encodeMarker(request, Math.floor(context.clock.wallTime()))
    return write(context, { ...request, batch, acks: -1 }, enqueueMarker)
  }
  const invalid = failure(
    'INVALID_REQUEST',
    `a marker cannot have producer ${producerId}, epoch ${producerEpoch} and coordinator epoch ${coordinatorEpoch}`,
  )
  request.onQueued?.(invalid)
  return invalid
}

function isBetween(value: number, min: number, max: number): boolean {
  return Number.isInteger(value) && value >= min && value <= max
}

async function write<Request extends AppendRequest>(
  context: RequestContext,
  request: Request,
  enqueue: Enqueue<Request>,
): Promise<PartitionResult<Appended>> {
  const { batch, onQueued } = request
  const { buffer, waits } = context
  const led = overload(context, request) ?? ledReplica(context, request)
  if (led.error !== undefined) {
    onQueued?.(led)
    return led
  }
  const release = waits.reserve()
  buffer.add(batch.length)
  try {
    const position = await led.replica.inAppendOrder(() =>
      enqueue(context, led, request)
        .catch((err: unknown) => internalFailure(context, led, err))
        .finally(() => buffer.add(-batch.length)),
    )
    onQueued?.('error' in position ? position : undefined)
    return 'error' in position ? position : await acknowledged(context, led, position, request)
  } finally {
    release()
  }
}

/** Waits for the disk, and with `acks: -1` for the ISR. */
async function acknowledged(
  context: RequestContext,
  led: LedReplica,
  position: Position,
  request: AppendRequest,
): Promise<PartitionResult<Appended>> {
  const { replica } = led
  const { log, config } = replica
  const { acks, timeoutMs = 30_000 } = request
  const { baseOffset, rollbacks } = position
  const endOffset = baseOffset + position.lastOffsetDelta + 1
  const logAppendTimeMs = config.isLogAppendTime ? position.maxTimestamp : -1
  let isDurable = false
  const check = (): PartitionResult<Appended> | undefined => {
    isDurable ||= log.rollbacks === rollbacks && log.endOffset >= endOffset
    if (!isDurable && log.rollbacks !== rollbacks)
      return failure('KAFKA_STORAGE_ERROR', `cannot write to ${replica.name}; see the broker's log`)
    const lost = leadershipLost(context, led)
    if (lost !== undefined) return lost
    if (isDurable && (acks !== -1 || log.highWatermark >= endOffset))
      return { baseOffset, endOffset, logAppendTimeMs, logStartOffset: log.startOffset }
    return acks === -1 ? underMinIsr(led, 'NOT_ENOUGH_REPLICAS_AFTER_APPEND') : undefined
  }
  const wait = { replicas: [replica], isReserved: true }
  const result = acks === -1 ? await context.waits.until({ ...wait, check, timeoutMs }) : undefined
  if (result !== undefined) return result
  // As in Kafka, the timeout does not cover the leader's own write.
  const timedOut = (): PartitionFailure =>
    failure('REQUEST_TIMED_OUT', `${replica.name} was not replicated within ${timeoutMs} ms`)
  const checkOnce = (): PartitionResult<Appended> | undefined =>
    check() ?? (isDurable ? timedOut() : undefined)
  return (await context.waits.until({ ...wait, check: checkOnce, timeoutMs: Infinity })) ?? timedOut()
}

function overload({ waits, buffer }: RequestContext, { batch }: AppendRequest): PartitionFailure | undefined {
  if (!waits.isFull && buffer.hasRoomFor(batch.length)) return undefined
  const limit = waits.isFull ? 'maxWaitingRequests' : 'maxBufferedBytes'
  return failure('REQUEST_TIMED_OUT', `the broker has reached ${limit} and appended nothing; retry later`)
}

async function enqueueBatch(
  context: RequestContext,
  led: LedReplica,
  { batch, acks, transaction, usesReserve }: AppendRequest,
): Promise<Position | PartitionFailure> {
  const { clock, work, maxBatchBytes } = context
  const { log, config } = led.replica
  const isTransactional = transaction !== undefined
  const rules = { config, maxBatchBytes, wallTimeMs: clock.wallTime(), work, isTransactional }
  const valid = await validateBatch(batch, rules)
  const rejection =
    leadershipLost(context, led) ?? (acks === -1 ? underMinIsr(led, 'NOT_ENOUGH_REPLICAS') : undefined)
  if (rejection !== undefined) return rejection
  if (valid.error !== undefined) return valid
  const known = log.producers.check(valid.header, valid.header.isTransactional ? transaction : undefined)
  if (known === undefined) return place(led, valid, usesReserve)
  return 'error' in known ? known : { ...known, rollbacks: log.rollbacks }
}

async function enqueueMarker(
  context: RequestContext,
  led: LedReplica,
  request: AppendRequest & MarkerRequest,
): Promise<Position | PartitionFailure> {
  const { producers } = led.replica.log
  const rejection =
    leadershipLost(context, led) ??
    underMinIsr(led, 'NOT_ENOUGH_REPLICAS') ??
    producers.checkMarker(request, request.version)
  if (rejection !== undefined) return rejection
  if (request.version === 1) producers.invalidateToken(request.producerId)
  return place(led, { bytes: request.batch, header: readBatchHeader(request.batch) })
}

function place(
  { replica: { log }, leader }: LedReplica,
  { bytes, header }: ValidBatch,
  usesReserve?: boolean,
): Position {
  const { rollbacks, nextOffset: baseOffset } = log
  stampBatch(bytes, baseOffset, leader.leaderEpoch)
  log.append(bytes, header, baseOffset, leader.leaderEpoch, usesReserve)
  return { baseOffset, lastOffsetDelta: header.lastOffsetDelta, maxTimestamp: header.maxTimestamp, rollbacks }
}

function internalFailure(
  { logger }: RequestContext,
  { replica }: LedReplica,
  err: unknown,
): PartitionFailure {
  logger.error({ err, partition: replica.name }, 'cannot append a batch')
  return failure('UNKNOWN_SERVER_ERROR', `cannot append to ${replica.name}; see the broker's log`)
}

function underMinIsr(
  { replica, leader }: LedReplica,
  error: PartitionFailure['error'],
): PartitionFailure | undefined {
  const { minInsyncReplicas } = replica.config
  if (!leader.isUnderMinIsr(minInsyncReplicas)) return undefined
  // The producer retries until a follower has rejoined.
  replica.expediteProposal()
  const isr = replica.partition.isr.join(', ')
  return failure(error, `the ISR of ${replica.name} is [${isr}]; min.insync.replicas is ${minInsyncReplicas}`)
}
