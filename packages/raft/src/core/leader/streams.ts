import type { FetchRequest, FetchResponse } from '../../messages.ts'
import { FetchStream, maxFetchesInFlight } from '../state/fetch-stream.ts'
import type { Replica } from '../state/replica.ts'
import type { Leader } from '../state/roles.ts'
import { findVoter } from '../voters/quorum.ts'
import { isSkipping } from './contact.ts'
import { emptyResponse, fetchResponse } from './fetch-response.ts'

/**
 * The stream that `request` continues or begins. A newer stream, and a fetch without one, end the sender's earlier stream.
 *
 * @returns `undefined` if the fetch is served on its own
 */
export function streamFor(replica: Replica, role: Leader, request: FetchRequest): FetchStream | undefined {
  const { replicaId, replicaDirectoryId: directoryId, incarnation, isJoiner = false } = request
  const { voters } = replica
  const id = findVoter(voters, replicaId, { directoryId, isJoiner }) && request.stream
  const known = role.streams.get(replicaId)
  if (known !== undefined) {
    if (id !== undefined && id <= known.id && incarnation === known.incarnation)
      return id === known.id ? known : undefined
    endStream(replica, known)
  }
  if (id === undefined) return undefined
  for (const [other, { held }] of role.streams)
    if (held.length === 0 && !voters.some((voter) => voter.id === other)) role.streams.delete(other)
  const stream = new FetchStream(id, request, Math.min(request.highWatermark, replica.highWatermark))
  role.streams.set(replicaId, stream)
  return stream
}

/** Holds a fetch until {@link answerStream} has a response for it. */
export function holdInStream(
  replica: Replica,
  role: Leader,
  stream: FetchStream,
  requestId: number,
  request: FetchRequest,
): void {
  stream.held.push({ requestId, deadlineMs: replica.now + request.maxWaitMs })
  if (stream.hasEnded) return endStream(replica, stream)
  // Under a steady load, no fetch reaches the end that the log had at the fetch before it.
  const caughtUpMs = stream.acknowledge(request, replica.now)
  const progress = role.progress.get(request.replicaId)
  if (progress !== undefined && !isSkipping(replica, request))
    progress.lastCaughtUpMs = Math.max(progress.lastCaughtUpMs, caughtUpMs)
  role.parkedMs = replica.now
}

/** Answers the fetches of `stream` that are due. @returns when the next one is */
export function answerStream(replica: Replica, role: Leader, stream: FetchStream): number {
  const { now, log, outbox } = replica
  const { held } = stream
  while (held[0] !== undefined) {
    const hasBatches = stream.offset < log.endOffset
    const hasRound = stream.readRound < (role.reads.at(-1)?.round ?? 0)
    const hasCommit = stream.highWatermark < Math.min(role.settledOffset, stream.offset)
    const newsMs = hasBatches || hasRound ? stream.newsMs : Infinity
    const tellMs = Math.min(newsMs, hasCommit ? stream.commitMs : Infinity)
    const dueMs = Math.min(tellMs, held.length > maxFetchesInFlight ? now : held[0].deadlineMs)
    if (now < dueMs) return dueMs
    // A spare fetch expires without news, such as a lease's next round, so that an idle voter does not replace it.
    const isSpare = now < tellMs && held.length > 1
    const response: { -readonly [Key in keyof FetchResponse]: FetchResponse[Key] } = isSpare
      ? withoutNews(replica, stream)
      : fetchResponse(replica, role)
    response.stream = stream.id
    response.streamOffset = stream.offset
    if (hasBatches && now >= newsMs) {
      // The newest fetch has the voter's current size.
      stream.reading = held.pop()!.requestId
      outbox.replyBatches(stream.reading, response, stream.offset)
      continue
    }
    outbox.reply(held.shift()!.requestId, response)
    if (now >= newsMs) stream.sentNews(response, log.endOffset, now)
    else if (!isSpare) stream.sent(response, now)
  }
  return Infinity
}

/** The driver reports which batches fitted a response. A stream carries only whole batches, so it ends if none did. */
export function onBatchesSent(
  replica: Replica,
  role: Leader,
  requestId: number,
  response: FetchResponse,
): void {
  for (const stream of role.streams.values()) {
    if (stream.reading !== requestId) continue
    stream.reading = undefined
    if (response.batches.length === 0) endStream(replica, stream)
    else stream.sentNews(response, replica.log.endOffset, replica.now)
    role.parkedMs = replica.now
  }
}

/** A response without the stream's number tells the voter that the stream has ended. */
function endStream(replica: Replica, stream: FetchStream): void {
  stream.hasEnded = true
  for (const { requestId } of stream.held.splice(0))
    replica.outbox.reply(requestId, withoutNews(replica, stream))
}

function withoutNews(replica: Replica, { highWatermark, readRound }: FetchStream): FetchResponse {
  return emptyResponse(replica, highWatermark, readRound)
}
