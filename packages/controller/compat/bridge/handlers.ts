import { Refusal, type Store, StoreError } from '@quorate/store'
import { handle, type HandledApi, RpcError } from '@quorate/transport'
import type { Controller } from '../../src/definition.ts'
import { unregisterBrokerApi } from '../api/brokers.ts'
import { barrierApi, describeClusterApi, describeQuorumApi, imageHashApi } from '../api/cluster.ts'
import { createPartitionsApi, createTopicsApi, deleteTopicsApi, describeTopicsApi } from '../api/topics.ts'
import { metadataReadHandlers } from '../read-handlers.ts'
import { NODE_NOT_READY, notController, refusalOf } from '../refusal.ts'
import { legacyStoreView } from './store-view.ts'

/**
 * Answers the administrative RPCs of release ef621f8 from today's store. It checks no ACLs.
 *
 * @param storeOf - returns the node's store, or `undefined` while it opens
 */
export function legacyHandlers(
  storeOf: () => Store<Controller> | undefined,
  clusterId: string,
): HandledApi[] {
  const opened = (): Store<Controller> => {
    const store = storeOf()
    if (store !== undefined) return store
    throw new RpcError(NODE_NOT_READY, 'the node is starting', {}, { retriable: true })
  }
  let readers: readonly HandledApi[] | undefined
  const reads = [describeClusterApi, describeQuorumApi, describeTopicsApi, imageHashApi].map(
    (api): HandledApi => ({
      api: api as HandledApi['api'],
      handler(request, context) {
        readers ??= metadataReadHandlers({ store: legacyStoreView(opened()), clusterId })
        return (readers.find((one) => one.api === api) as HandledApi).handler(request, context)
      },
    }),
  )

  /** Today any node forwards a command, but old clients learn who leads from who answers. */
  async function onLeader<Result>(run: (store: Store<Controller>) => Promise<Result>): Promise<Result> {
    const store = opened()
    const { nodeId, leaderId, term: epoch } = store.members.view()
    if (leaderId !== nodeId) throw notController(leaderId)
    try {
      return await run(store)
    } catch (error) {
      if (error instanceof Refusal) throw new RpcError(error.code, error.message)
      if (error instanceof StoreError && error.code === 'STORE_NO_LEADER')
        throw notController(undefined, error)
      throw refusalOf(error, { epoch, leaderId, leading: true })
    }
  }

  return [
    ...reads,
    handle(barrierApi, async () => ({ offset: await onLeader((store) => store.barrier()) })),
    handle(unregisterBrokerApi, async (request) => {
      await onLeader((store) => store.execute.unregisterBroker(request))
      return {}
    }),
    handle(createTopicsApi, async ({ topics: wanted, validateOnly = false }) => {
      const topics = wanted.map(
        ({ name, partitions = -1, replicationFactor = -1, assignments = [], configs = [] }) => ({
          name,
          numPartitions: partitions,
          replicationFactor,
          assignments: assignments.map((one) => ({
            partitionIndex: one.partitionId,
            brokerIds: [...one.brokerIds],
          })),
          configs: configs.filter(({ value }) => value !== null),
        }),
      )
      const created = await onLeader((store) => store.execute.createTopics({ topics, validateOnly }))
      return {
        topics: Array.from(created.topics, (topic) => {
          if ('error' in topic) return failureOf(topic)
          const { name, topicId, numPartitions: partitions, replicationFactor } = topic
          return { name, partitions, replicationFactor, ...(!validateOnly && { topicId }) }
        }),
      }
    }),
    handle(createPartitionsApi, async ({ topics: wanted, validateOnly = false }) => {
      const topics = wanted.map(({ name, count, assignments }) => ({
        name,
        count,
        assignments: assignments?.map((brokerIds) => ({ brokerIds: [...brokerIds] })) ?? null,
      }))
      const grown = await onLeader((store) => store.execute.createPartitions({ topics, validateOnly }))
      return { topics: [...grown.topics] }
    }),
    handle(deleteTopicsApi, async (request) => {
      const topics = request.topics.map(({ name = null, topicId = null }) => ({ name, topicId }))
      const deleted = await onLeader((store) => store.execute.deleteTopics({ topics }))
      return {
        topics: Array.from(deleted.topics, ({ name, topicId, ...failure }) => ({
          ...failure,
          ...(name !== null && { name }),
          ...(topicId !== null && { topicId }),
        })),
      }
    }),
  ]
}

function failureOf({ name, error, message }: Record<'name' | 'error' | 'message', string>) {
  return { name, error, message }
}
