import type { Topic } from '../../src/assignors/assignor.ts'
import type { ClusterView } from '../../src/consumer-groups/context.ts'
import type { HeartbeatRequest } from '../../src/consumer-groups/heartbeat-request.ts'
import type { PartitionList } from '../../src/consumer-groups/member.ts'
import type { Settings } from '../../src/settings.ts'
import { Harness } from './harness.ts'

/** Topics whose ids start with their names. */
export class FakeCluster implements ClusterView {
  version = 0
  readonly topics = new Map<string, Topic>()
  readonly configs = new Map<string, number>()

  /** Creates or expands a topic. A count of 0 deletes it. */
  set(name: string, partitionCount: number): void {
    const topicId = this.topics.get(name)?.topicId ?? `${`${name}_${this.version}`.padEnd(21, '_')}A`
    if (partitionCount > 0) this.topics.set(name, { topicId, partitionCount })
    else this.topics.delete(name)
    this.version++
  }

  topic(name: string): Topic | undefined {
    return this.topics.get(name)
  }

  groupConfig(_groupId: string, name: string): number | undefined {
    return this.configs.get(name)
  }
}

export interface Beat {
  readonly status: string
  readonly memberEpoch: number
  readonly heartbeatIntervalMs?: number
  readonly assignment?: { readonly topicPartitions: PartitionList }
}

/** A harness for a KIP-848 group, with a topic `t` of two partitions. It matches regular expressions as the handler would. */
export class ConsumerHarness extends Harness {
  readonly cluster: FakeCluster
  searches = 0

  constructor(settings: Partial<Settings> = {}) {
    const cluster = new FakeCluster()
    cluster.set('t', 2)
    super(settings, cluster)
    this.cluster = cluster
  }

  request(memberId: string, memberEpoch: number, fields: Partial<HeartbeatRequest> = {}): Beat {
    const isJoin = memberEpoch === 0
    const { status, response } = this.send('consumerHeartbeat', {
      memberId,
      memberEpoch,
      clientId: 'client',
      clientHost: '/127.0.0.1',
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: isJoin ? 30_000 : -1,
      subscribedTopicNames: isJoin ? ['t'] : null,
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: isJoin ? [] : null,
      ...fields,
    })
    if (!('regexToMatch' in response)) return { ...response, status }
    this.searches++
    const { regexToMatch: regex } = response
    const topicNames = [...this.cluster.topics.keys()]
      .filter((name) => new RegExp(`^(?:${regex})$`).test(name))
      .toSorted()
    return this.request(memberId, memberEpoch, {
      ...fields,
      matched: { regex, topicNames, version: this.cluster.version },
    })
  }

  /** The error, or the epoch and any assignment, as in `2 [t0 t1]`. */
  beat(...request: Parameters<ConsumerHarness['request']>): string {
    const { status, memberEpoch, assignment } = this.request(...request)
    if (status !== 'NONE') return status
    const names = assignment?.topicPartitions.flatMap(({ topicId, partitions }) =>
      partitions.map((partition) => `${topicId.split('_')[0]}${partition}`),
    )
    return names === undefined ? `${memberEpoch}` : `${memberEpoch} [${names.toSorted().join(' ')}]`
  }

  /** The field that reports these partitions of `t`. */
  owning(...partitions: number[]): Partial<HeartbeatRequest> {
    return { topicPartitions: [{ topicId: this.cluster.topic('t')!.topicId, partitions }] }
  }

  /** The state and the member ids. */
  override describe(): string {
    const { status, response } = this.send('describeConsumers', {})
    if (status !== 'NONE') return status
    return [response.groupState, ...response.members.map(({ memberId }) => memberId).toSorted()].join(' ')
  }
}
