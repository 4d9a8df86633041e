import { append, writeMarker } from './append.ts'
import { fetch } from './fetch.ts'
import { ledReplica, type RequestContext } from './led-replica.ts'
import { deleteRecords, endOffsetForEpoch, listOffset } from './offsets.ts'
import { producersOfAnyReplica, type WithReplicaProducers } from './replica-producers.ts'
import type { Replicas } from './replicas.ts'

/** Binds the requests of clients to the replicas of one broker. */
export function clientRequests(
  context: RequestContext,
): Omit<Replicas, 'compact' | 'coordinators' | 'health' | 'keptLogs' | 'watchLeadership'> &
  WithReplicaProducers {
  const producers: Replicas['producers'] = async (request) => {
    const led = ledReplica(context, request)
    return led.error === undefined ? { producers: led.replica.log.producers.describe() } : led
  }
  return {
    memory: context.memory,
    append: (request) => append(context, request),
    verificationFor(request) {
      const led = ledReplica(context, request)
      if (led.error !== undefined) return led
      const { producerId, producerEpoch } = request
      return led.replica.log.producers.verification(producerId, producerEpoch, context.clock.wallTime())
    },
    writeMarker: (request) => writeMarker(context, request),
    drained: () => context.buffer.drained() ?? context.waits.drained(),
    fetch: (request) => fetch(context, request),
    listOffset: (request) => listOffset(context, request),
    deleteRecords: (request) => deleteRecords(context, request),
    async endOffsetForEpoch(request) {
      const led = ledReplica(context, request)
      return led.error === undefined ? endOffsetForEpoch(led, request.leaderEpoch) : led
    },
    producers,
    async [producersOfAnyReplica](request) {
      const replica = context.isServing() ? context.find(request) : undefined
      const isLoaded = replica?.isAssigned === true && replica.repair?.isCopying !== false
      return isLoaded ? { producers: replica.log.producers.describe() } : producers(request)
    },
    status(partition) {
      const replica = context.find(partition)
      if (replica === undefined) return undefined
      const { log } = replica
      const stallReason = context.stallReasonOf(replica)
      const { startOffset: logStartOffset, highWatermark, lastStableOffset, endOffset: logEndOffset } = log
      return {
        sizeBytes: log.stored?.sizeBytes ?? 0,
        logStartOffset,
        highWatermark,
        lastStableOffset,
        logEndOffset,
        ...(context.isDiskFull() && { isDiskFull: true }),
        ...(stallReason !== undefined && { stallReason }),
      }
    },
  }
}
