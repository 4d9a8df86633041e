import type { CommandCall, Execute, Image, Row, StoreAuthorization } from '@quorate/store'
import { ConfigResource } from './state/configs.ts'
import type { Controller } from './definition.ts'
import type { AclOperation, ResourceType } from './state/acl.ts'

/** A permission that a command requires, in terms of Kafka's ACLs. */
interface AclNeed {
  readonly operation: keyof typeof AclOperation
  readonly resourceType: keyof typeof ResourceType
  readonly resourceName: string
  /** An alternative permission that is also sufficient. */
  readonly or?: AclNeed
}

type TopicsImage = Pick<Image<Controller>, 'topics'>
type CommandName = keyof Execute<Controller>
/** The required permissions: constant, or a function of the input and the caller. */
type Needs<Name extends CommandName> =
  | readonly AclNeed[]
  | ((input: Row<Controller[Name]['fields']>, principal: string, image: TopicsImage) => readonly AclNeed[])

const onCluster = (operation: AclNeed['operation']): AclNeed => ({
  operation,
  resourceType: 'cluster',
  resourceName: 'kafka-cluster',
})
const onTopic = (operation: AclNeed['operation'], resourceName: string): AclNeed => ({
  operation,
  resourceType: 'topic',
  resourceName,
})

/** For requests of brokers and controllers. */
const clusterAction = [onCluster('clusterAction')]
const alter = [onCluster('alter')]
const describe = [onCluster('describe')]

/** Listing all topics requires describe on the cluster. */
const describeTopics = ({ topics }: { readonly topics: readonly string[] | null }): readonly AclNeed[] =>
  topics?.map((name) => onTopic('describe', name)) ?? describe

/** Topic and group configs need a permission on that resource, and all others one on the cluster. */
const onConfigs =
  (operation: AclNeed['operation']) =>
  ({
    resources,
  }: {
    readonly resources: readonly { readonly resourceType: number; readonly resourceName: string }[]
  }): readonly AclNeed[] =>
    resources.map(({ resourceType, resourceName }) => {
      if (resourceType === ConfigResource.topic) return onTopic(operation, resourceName)
      return resourceType === ConfigResource.group
        ? { operation, resourceType: 'group', resourceName }
        : onCluster(operation)
    })

/** Only a broker, which has authenticated the client, may name another requester. */
const asRequester = ({ requester }: { readonly requester: string }, principal: string): readonly AclNeed[] =>
  requester === principal ? [] : clusterAction

/** The required permissions of each command, as in Kafka. */
const needs: { readonly [Name in CommandName]: Needs<Name> } = {
  registerBroker: clusterAction,
  heartbeat: clusterAction,
  reportUnreachable: clusterAction,
  beginCluster: clusterAction,
  registerController: clusterAction,
  allocateProducerIds: clusterAction,
  alterPartition: clusterAction,
  assignReplicasToDirectories: clusterAction,
  doubtReplicas: clusterAction,
  stampDisk: clusterAction,
  useShards: clusterAction,
  holdPartitions: clusterAction,
  reportLogEnds: clusterAction,
  reportBalancerCopies: clusterAction,
  // The leader runs these periodically.
  fenceSilentBrokers: clusterAction,
  runBalancer: clusterAction,
  balanceLeaders: clusterAction,
  electUncleanLeaders: clusterAction,
  sweepExpiredTokens: clusterAction,

  unregisterBroker: alter,
  alterBrokerDrain: alter,
  alterBalancer: alter,
  updateFeatures: alter,
  createAcls: alter,
  deleteAcls: alter,
  alterUserScramCredentials: alter,
  electLeaders: alter,
  adoptTopic: alter,
  alterPartitionReassignments: alter,
  alterClientQuotas: [onCluster('alterConfigs')],
  incrementalAlterConfigs: onConfigs('alterConfigs'),
  legacyAlterConfigs: onConfigs('alterConfigs'),

  createTopics: ({ topics }) =>
    topics.map(({ name }) => ({ ...onTopic('create', name), or: onCluster('create') })),
  createPartitions: ({ topics }) => topics.map(({ name }) => onTopic('alter', name)),
  deleteTopics: ({ topics }, _, image) =>
    topics.map(({ name, topicId }) => {
      const known = name ?? image.topics.get(topicId ?? '')?.name
      // A caller without access to a topic must not learn whether its id exists.
      if (known === undefined) return onCluster('delete')
      return { ...onTopic('delete', known), or: onCluster('delete') }
    }),

  createDelegationToken: (input, principal) => {
    const { requester, owner = requester } = input
    const forOthers: AclNeed = { operation: 'createTokens', resourceType: 'user', resourceName: owner }
    return [...asRequester(input, principal), ...(owner === requester ? [] : [forOthers])]
  },
  renewDelegationToken: asRequester,
  expireDelegationToken: asRequester,

  describeCluster: describe,
  describeBalancer: describe,
  describeBrokerStop: describe,
  planReassignments: describe,
  countReplicas: describe,
  describeFeatures: describe,
  describeProducerIds: describe,
  listAcls: describe,
  listCredentials: describe,
  listReassignments: describe,
  describeTopics,
  describePartitions: describeTopics,
  readConfigs: onConfigs('describeConfigs'),
  listConfigured: [onCluster('describeConfigs')],
  listQuotas: [onCluster('describeConfigs')],
}

/**
 * Returns every permission that a call requires, for the `authorization` option of a store. It covers only the controller's
 * commands: handle those of the application first, or the store refuses them.
 *
 * @param image - the latest image, which resolves topic ids to names
 */
export function commandNeeds(
  { command, input, principal }: CommandCall,
  image: TopicsImage,
): ReturnType<StoreAuthorization['commandNeeds']> {
  const found = needs[command as CommandName] as Needs<CommandName>
  return typeof found === 'function' ? found(input as never, principal, image) : found
}

/**
 * Returns every permission that a client needs for one selection of `followTopics`. Any other read of rows is refused.
 *
 * @param nameOf - resolves a topic id in the latest image
 */
export function rowNeeds(
  { table, prefix, where }: Parameters<NonNullable<StoreAuthorization['rowNeeds']>>[0],
  nameOf: (topicId: string) => string | undefined,
): readonly AclNeed[] | undefined {
  const name = where?.['name']
  if (table === 'topics' && typeof name === 'string') return [onTopic('describe', name)]
  const topicId = prefix?.[0]
  if (table !== 'partitions' || typeof topicId !== 'string') return undefined
  const known = nameOf(topicId)
  // A refusal names the first alternative, so it does not show whether the id exists. Describe on the cluster lists all partitions.
  return [{ ...onCluster('describe'), ...(known !== undefined && { or: onTopic('describe', known) }) }]
}
