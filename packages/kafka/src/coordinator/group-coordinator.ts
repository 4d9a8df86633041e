import type { LeaderRequest } from '@quorate/broker'
import type { Controller } from '@quorate/controller'
import type { Store } from '@quorate/store'
import { StoreView } from '../cluster/cluster-view.ts'
import { offsetsTopic } from '../cluster/internal-topics.ts'
import type { MatchResult } from '../consumer-groups/heartbeat-request.ts'
import { limits } from '../consumer-groups/limits.ts'
import { type Failure, failure, isFailure } from '../failure.ts'
import type { GroupEvent, ListedGroup, RequestOf, RequestType, ResponseOf } from '../groups/events.ts'
import { GroupMachine } from '../groups/group-machine.ts'
import { decodeRecord, encodeRecord, type GroupRecord } from '../groups/records.ts'
import { fitted } from '../machine/batch-limit.ts'
import type { MachineKind, Marker } from '../machine/machine.ts'
import { notCoordinator } from './active-machine.ts'
import { type CoordinatorOptions, Shards } from './shards.ts'
import { TopicMatcher } from './topic-matcher.ts'

const maxGroupIdLength = 4_096

export const groupKind: MachineKind<GroupEvent, GroupRecord> = {
  name: 'group',
  topic: offsetsTopic,
  barrier: { type: 'offset', key: { groupId: '', topic: '', partition: -1 }, value: null },
  usesReserve: false,
  create: (settings) => new GroupMachine(settings),
  encode: encodeRecord,
  decode: decodeRecord,
  // Delaying the response to a classic heartbeat would make healthy members leave.
  bypassesLog: ({ type }) => type === 'heartbeat',
}

/** Coordinates the groups in the partitions of `__consumer_offsets` that this broker leads. */
export class GroupCoordinator {
  readonly #shards: Shards<GroupEvent, GroupRecord>
  readonly #store: Pick<Store<Controller>, 'image'>
  readonly #cluster: StoreView
  readonly #matcher: TopicMatcher

  constructor(options: CoordinatorOptions & { readonly store: Pick<Store<Controller>, 'image' | 'offset'> }) {
    const { settings, store, clock } = options
    this.#store = store
    this.#cluster = new StoreView(store)
    this.#matcher = new TopicMatcher(clock, fitted(limits.nameBytes, settings))
    const kind = { ...groupKind, create: () => new GroupMachine(settings, this.#cluster) }
    const topicExists = (topicId: string): boolean => store.image.topics.get(topicId) !== undefined
    this.#shards = new Shards(kind, options, {
      retentionMs: settings.offsetsRetentionMs,
      event: { type: 'expire', topicExists },
    })
  }

  /** @param onAccepted - called once the request has its place in the group's order of events */
  async submit<Type extends Exclude<RequestType, 'list' | 'marker'>>(
    type: Type,
    request: RequestOf<Type>,
    onAccepted?: () => void,
  ): Promise<ResponseOf<Type>> {
    const { groupId } = request
    // Kafka allows the empty id for clients that only store offsets.
    if (groupId.length > maxGroupIdLength || (groupId === '' && type === 'join'))
      return failure('INVALID_GROUP_ID', `a group id must have 1 to ${maxGroupIdLength} characters`)
    const groups = await this.#shards.ofKey(groupId)
    if (isFailure(groups)) return groups
    const response = groups.submit(type, request)
    onAccepted?.()
    return response as Promise<ResponseOf<Type>>
  }

  /** Finds the visible topics that a subscription's regular expression matches. */
  async matchTopics(
    regex: string,
    isVisible: (name: string) => boolean,
    signal: AbortSignal,
  ): Promise<Failure | MatchResult> {
    const { version } = this.#cluster
    const topicNames = await this.#matcher.match(regex, this.#store.image.topics, isVisible, signal)
    return isFailure(topicNames) ? topicNames : { regex, topicNames, version }
  }

  /** The name of a topic, unless it has been deleted. */
  topicName(topicId: string): string | undefined {
    return this.#store.image.topics.get(topicId)?.name
  }

  /** Writes a marker and applies it to the pending offsets. Its place among the partition's writes is fixed when this call returns. */
  async writeMarker(partition: LeaderRequest, marker: Marker): Promise<Failure | undefined> {
    const groups = this.#shards.ofPartition(partition)
    if (groups === undefined || groups.epoch !== (partition.currentLeaderEpoch ?? groups.epoch))
      return notCoordinator
    return (await groups.submit('marker', marker)) as ResponseOf<'marker'>
  }

  /** The groups that this broker coordinates. Fails rather than return a part of them. */
  list(): Promise<ListedGroup[] | Failure> {
    return this.#shards.list('list', {})
  }

  close(): void {
    this.#shards.close()
  }
}
