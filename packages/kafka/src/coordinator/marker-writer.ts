import type { LeaderRequest, Replicas } from '@quorate/broker'
import { offsetsTopic } from '../cluster/internal-topics.ts'
import { codeOf, type Failure, failure, isFailure } from '../failure.ts'
import type { Marker } from '../machine/machine.ts'
import type { GroupCoordinator } from './group-coordinator.ts'
import type { PeerRequest, PeerResponse } from './peer-messages.ts'
import type { CoordinatorOptions } from './shards.ts'

const timeoutMs = 5_000
const overtaken = failure('REQUEST_TIMED_OUT', 'a later request of the coordinator has arrived first')

/** Writes markers to the partitions that this broker leads. */
export class MarkerWriter {
  readonly #replicas: Pick<Replicas, 'writeMarker'>
  readonly #store: CoordinatorOptions['store']
  readonly #groups: GroupCoordinator
  /** The newest request from each broker. */
  readonly #newest = new Map<number, { readonly brokerEpoch: number; readonly sequence: number }>()

  constructor({ replicas, store }: CoordinatorOptions, groups: GroupCoordinator) {
    this.#replicas = replicas
    this.#store = store
    this.#groups = groups
  }

  /**
   * Serves a coordinator's request. Under the original protocol, a delayed marker would end the producer's next transaction. A
   * request that its retry has overtaken is therefore refused: by its sequence, or by its leader epoch if the leader has changed.
   */
  async serve(request: PeerRequest<'markers'>): Promise<PeerResponse<'markers'>> {
    const { brokerId, brokerEpoch, sequence, partitions, version, ...rest } = request
    const newest = this.#newest.get(brokerId)
    const isOvertaken =
      newest !== undefined && (brokerEpoch - newest.brokerEpoch || sequence - newest.sequence) <= 0
    if (isOvertaken) return { results: partitions.map(() => codeOf(overtaken)) }
    if (this.#store.image.brokers.get(brokerId) !== undefined)
      this.#newest.set(brokerId, { brokerEpoch, sequence })
    const marker = { ...rest, version: version === 2 ? 2 : 1 } as const
    const results = await Promise.all(partitions.map((partition) => this.write(partition, marker)))
    return { results: results.map(codeOf) }
  }

  /** The marker's place in the log is fixed when this call returns. */
  async write(partition: LeaderRequest, marker: Marker): Promise<Failure | undefined> {
    const name = this.#store.image.topics.get(partition.topicId)?.name
    if (name === offsetsTopic) return this.#groups.writeMarker(partition, marker)
    const result = await this.#replicas.writeMarker({ ...partition, ...marker, timeoutMs })
    return isFailure(result) ? result : undefined
  }
}
