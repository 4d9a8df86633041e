import { FindCoordinator } from '@quorate/kafka-protocol/messages'
import { liveBrokersOn } from '../cluster/end-points.ts'
import { offsetsTopic, transactionsTopic } from '../cluster/internal-topics.ts'
import { partitionOfKey } from '../coordinator/shards.ts'
import { failure, isFailure, statusOf } from '../failure.ts'
import { serve } from './handler.ts'
import { ensureInternalTopic } from './topic-lookup.ts'

/** By key type. */
const coordinated = [
  { topic: offsetsTopic, resourceType: 'group' },
  { topic: transactionsTopic, resourceType: 'transactionalId' },
] as const
const firstVersionWithManyKeys = 4

const unsupported = failure(
  'UNSUPPORTED_VERSION',
  'only groups and transactions have coordinators; share groups are not supported',
)

export const findCoordinator = serve(FindCoordinator, async (request, call, services) => {
  const { store, features, logger } = services
  const keys = call.version >= firstVersionWithManyKeys ? request.coordinatorKeys : [request.key]
  const { topic = '', resourceType } = coordinated[request.keyType] ?? {}
  const denials = keys.map((key) =>
    resourceType ? call.access.denial('describe', resourceType, key) : unsupported,
  )
  const isAllowed = denials.includes(undefined)
  const refusal = isAllowed && topic === transactionsTopic ? await features.transactions() : undefined
  // librdkafka retries this refusal until its timeout, and does not report the cause.
  if (refusal?.error === 'UNSUPPORTED_VERSION')
    logger.warn(
      { clientId: call.clientId, reason: refusal.message },
      'a producer cannot use transactions yet',
    )
  const unavailable =
    refusal ??
    (isAllowed ? await ensureInternalTopic(topic, call, services) : undefined) ??
    failure('COORDINATOR_NOT_AVAILABLE', 'no coordinator is available')
  const live = liveBrokersOn(store.image, call.listener)
  const coordinators = Array.from(keys, (key, index) => {
    const found =
      denials[index] ??
      refusal ??
      live.get(partitionOfKey(store.image, topic, key)?.leader ?? -1) ??
      unavailable
    return { key, ...(isFailure(found) ? { nodeId: -1, port: -1 } : found), ...statusOf(found) }
  })
  return { ...coordinators[0], coordinators }
})
