import { kafkaCodeName } from '@quorate/kafka-protocol'
import { ConsumerGroupHeartbeat } from '@quorate/kafka-protocol/messages'
import { check } from '../checks/violation.ts'
import { type Clients, groupCoordinator } from './clients.ts'
import type { TransactionHistory } from './history.ts'

/** In fetch timeouts. A member stops well before its session ends, because a deposed coordinator can renew it for a broker's session. */
export const sessionTimeout = 16
const leaseTimeout = 8

const groupId = 'members'

/** What one incarnation of a member consumes, as `topicId partition`, and until when it may. */
interface Owner {
  readonly memberId: string
  owned: readonly string[]
  untilMs: number
}

/** The members of one KIP-848 group, which join, change their subscription, leave and crash. */
export class Members {
  readonly #clients: Clients
  readonly #history: Pick<TransactionHistory, 'isUnclean'>
  readonly #owners = new Set<Owner>()
  #count = 0

  constructor(clients: Clients, history: Pick<TransactionHistory, 'isUnclean'>) {
    this.#clients = clients
    this.#history = history
  }

  /** Runs one member after another. */
  async run(instanceId: string | null): Promise<void> {
    for (; ; await this.#clients.sleep(this.#clients.options.random.pick([0, 2, 8]))) {
      const owner = { memberId: `member-${this.#count++}`, owned: [], untilMs: Infinity }
      this.#owners.add(owner)
      await this.#live(owner, instanceId)
      this.#owners.delete(owner)
    }
  }

  async #live(owner: Owner, instanceId: string | null): Promise<void> {
    const clients = this.#clients
    const { random, monitor, fetchTimeoutMs } = clients.options
    const subscribe = (): string[] =>
      random.pick([['plain'], ['compacted'], ['plain', 'compacted'], ['plain', 'compacted']])
    const member = {
      groupId,
      memberId: owner.memberId,
      instanceId,
      serverAssignor: random.pick([null, 'range']),
    }
    const rebalanceTimeoutMs = Math.ceil(2 * sessionTimeout * fetchTimeoutMs)
    let subscribedTopicNames = subscribe()
    let assigned: readonly string[] = []
    for (let memberEpoch = 0; monitor.nowMs < owner.untilMs; await clients.sleep(0.5)) {
      // Revoking takes a member some time.
      if (random.chance(0.4)) owner.owned = owner.owned.filter((each) => assigned.includes(each))
      if (random.chance(0.03)) subscribedTopicNames = subscribe()
      const isLeaving = memberEpoch > 0 && random.chance(0.03)
      if (isLeaving) owner.owned = []
      if (isLeaving && random.chance(0.3)) return
      const byTopic = Map.groupBy(owner.owned, (each) => each.split(' ')[0]!)
      const topicPartitions = Array.from(byTopic, ([topicId, all]) => ({
        topicId,
        partitions: all.map((each) => Number(each.split(' ')[1])),
      }))
      const sentMs = monitor.nowMs
      const epoch = isLeaving ? (instanceId === null ? -1 : -2) : memberEpoch
      const request = {
        ...member,
        memberEpoch: epoch,
        rebalanceTimeoutMs,
        subscribedTopicNames,
        topicPartitions,
      }
      const connection = new AbortController()
      const response = await clients.request(
        groupCoordinator(groupId),
        ConsumerGroupHeartbeat,
        1,
        request,
        0,
        connection.signal,
      )
      // A client closes the connection of a request that has timed out.
      connection.abort()
      const result = response === undefined ? 'COORDINATOR' : kafkaCodeName(response.errorCode)
      if (isLeaving || monitor.nowMs >= owner.untilMs || !/NONE|COORDINATOR/.test(result)) return
      if (response?.errorCode !== 0) continue
      memberEpoch = response.memberEpoch
      owner.untilMs = sentMs + leaseTimeout * fetchTimeoutMs
      assigned =
        response.assignment?.topicPartitions.flatMap(({ topicId, partitions }) =>
          partitions.map((each) => `${topicId} ${each}`),
        ) ?? assigned
      if (monitor.nowMs < owner.untilMs)
        for (const each of assigned) if (!owner.owned.includes(each)) this.#take(owner, each)
    }
  }

  #take(owner: Owner, partition: string): void {
    const { monitor } = this.#clients.options
    const other = [...this.#owners].find(
      ({ owned, untilMs }) => monitor.nowMs < untilMs && owned.includes(partition),
    )
    const what = (): string => `${owner.memberId} gets ${partition} from ${other?.memberId}`
    monitor.check(() =>
      check(other === undefined || this.#history.isUnclean, 'a partition has one owner', what),
    )
    monitor.reach.partitionsAssigned += 1
    owner.owned = [...owner.owned, partition]
  }
}
