/** What a leader does for subscribers: the check of a place, and ReadShardEvents. See decision 108. */
import { crc32 } from 'node:zlib'
import { packValue } from '@quorate/store/internal'
import type { HandledApi } from '@quorate/transport'
import { responseGateOf } from '@quorate/transport/internal'
import { unavailable } from '../leader/leader-ports.ts'
import type { Caller, Response } from '../leader/request-queue.ts'
import type { Shard } from '../leader/shard.ts'
import type { QueryRequest } from '../protocol/command-apis.ts'
import { type Checked, CheckInput, type Place, readEventsApi } from '../protocol/event-apis.ts'
import { clientHandler, type ClientPorts, shardIfLed } from '../server/client-handlers.ts'
import { parsedInput } from '../server/inputs.ts'
import { EventRequests } from './event-requests.ts'
import type { EventLog } from './event-log.ts'
import { type Outcome, outcomes } from './format.ts'
import { errorOutcome } from './procedures.ts'
import type { TableStorage } from './table-storage.ts'

const rebuild = 'rebuild what depends on it from cursors() and the tables'

export function readEventsHandler(storage: TableStorage, ports: ClientPorts): HandledApi {
  const requests = new EventRequests(ports)
  return clientHandler(ports, readEventsApi, unavailable, async (request, context) => {
    const { topicName, topicId, wanted, waitMs } = request
    const feeds = wanted.map(([partitionId]) => {
      const address = { topicName, topicId, partitionId }
      return shardIfLed(address, ports) && storage.replicaOf(address).feed
    })
    const maxBytes = Math.min(request.maxBytes, ports.limits.pieceBytes)
    const isBlocked = (): boolean => responseGateOf(context.peer)?.isBlocked === true
    const pages = await requests.serve({ wanted, feeds, waitMs, maxBytes, signal: context.signal, isBlocked })
    // The right may have been removed while the request has waited.
    if (pages.some((page) => page?.length)) ports.authorize(readEventsApi, request, context)
    return pages
  })
}

/** Serves the query `#events`. Its round also confirms the events for ReadShardEvents. @throws SHARD_INPUT_INVALID, SHARD_BUSY */
export function checkPlace(shard: Shard, storage: TableStorage, request: QueryRequest, caller: Caller): void {
  const { place, recordChecksum } = parsedInput('the place', CheckInput, request.input) as ReturnType<
    typeof CheckInput.parse
  >
  let confirm: () => void
  const check = (): Response => {
    const { feed } = storage.replicaOf(request)
    const { bounds } = feed.log
    const { record } = storage
    confirm = () => feed.confirm(bounds)
    const lacksRecord = place !== null && crc32(record) !== recordChecksum
    const checked: Checked = [[bounds.end, 0, bounds.mark], lacksRecord ? record : null]
    const fault = place === null ? undefined : faultOf(feed.log, place, request)
    return { bytes: fault ?? packValue([outcomes.result, checked] satisfies Outcome) }
  }
  // After an error, the next leader serves it.
  const read = (): Promise<Response> =>
    shard.replica.stored.call('query', check).catch((error: unknown) => Promise.reject(unavailable(error)))
  shard.confirmed(read, request.input.length, {
    inputBytes: caller.inputBytes,
    hasLeft: () => caller.hasLeft(),
    isBlocked: () => caller.isBlocked(),
    reject: (error) => caller.reject(error),
    resolve(response) {
      confirm()
      caller.resolve(response)
    },
  })
}

function faultOf(log: EventLog, place: Place, request: QueryRequest): Uint8Array | undefined {
  const shard = `${request.topicName}-${request.partitionId}`
  if (place[0] < log.bounds.start) {
    const which = place[2] === 0 ? 'its first events' : 'events that follow the cursor'
    return errorOutcome('SHARD_HISTORY_GONE', `${shard} has deleted ${which}, after keepEventsMs; ${rebuild}`)
  }
  if (log.has(place)) return undefined
  const message = `${shard} lacks the event of the cursor, as after a restore, or in another topic; ${rebuild}`
  return errorOutcome('SHARD_HISTORY_LOST', message)
}
