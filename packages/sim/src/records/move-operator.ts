import type { Partition } from '@quorate/broker'
import { ConfigOperation, ConfigResource, type Controller, type ControllerImage } from '@quorate/controller'
import type { Store } from '@quorate/store'
import type { ApplicationOptions } from '../cluster/application.ts'
import type { BrokerDisks } from './broker-disks.ts'

const sides = ['leader', 'follower'] as const
const rateOf = (side: string): string => `${side}.replication.throttled.rate`

/** An operator who moves partitions under throttles, changes their targets, cancels the moves, and unregisters brokers too early. */
export class MoveOperator {
  readonly #options: ApplicationOptions
  readonly #disks: BrokerDisks
  readonly #actionRate: number
  /** It ends with an unclean election, after which the partition's records are not checked. So most runs have none. */
  #mayUnregister: boolean

  constructor(options: ApplicationOptions, disks: BrokerDisks) {
    this.#options = options
    this.#disks = disks
    this.#actionRate = options.random.pick([0, 0.1, 0.3])
    this.#mayUnregister = options.random.chance(0.5)
  }

  /** @param isCalm - the cluster is expected to settle, so the operator only lifts the throttles */
  step(image: ControllerImage, isCalm: boolean): void {
    const { random } = this.#options
    if (isCalm) return this.#liftThrottles(image)
    const exposed = this.#mayUnregister && [...image.partitions].find((each) => isCopying(image, each))
    if (exposed && random.chance(0.2)) return this.#unregisterOriginals(exposed)
    if (image.partitions.size === 0 || !random.chance(this.#actionRate)) return
    const partition = random.pick([...image.partitions])
    if (partition.addingReplicas.length === 0) this.#move(image, partition, 'movesThrottled')
    else if (random.chance(0.6)) this.#move(image, partition, 'movesRetargeted')
    else this.#disks.send((store) => this.#reassign(store, image, partition, null, 'movesCancelled'))
  }

  #move(image: ControllerImage, partition: Partition, counted: 'movesRetargeted' | 'movesThrottled'): void {
    const { random, fetchTimeoutMs } = this.#options
    const ids = random.shuffled(Array.from(image.brokers, ({ brokerId }) => brokerId))
    const replicas = ids.slice(0, 2 + random.upTo(2))
    // A batch has about 100 bytes, and a partition gets several in each fetch timeout.
    const rate = String(Math.ceil((random.pick([100, 1_000, 10_000]) * 1_000) / fetchTimeoutMs))
    const throttled = random.pick([sides, sides, ['leader'], ['follower']])
    const set = (name: string, value: string) => ({ name, configOperation: ConfigOperation.set, value })
    const resources = [
      {
        resourceType: ConfigResource.broker,
        resourceName: '',
        configs: throttled.map((side) => set(rateOf(side), rate)),
      },
      {
        resourceType: ConfigResource.topic,
        resourceName: image.topics.get(partition.topicId)!.name,
        configs: throttled.map((side) => set(`${side}.replication.throttled.replicas`, '*')),
      },
    ]
    this.#disks.send(async (store) => {
      await store.execute.incrementalAlterConfigs({ resources })
      await this.#reassign(store, image, partition, replicas, counted)
    })
  }

  async #reassign(
    store: Store<Controller>,
    image: ControllerImage,
    { topicId, partitionId }: Partition,
    replicas: number[] | null,
    counted: 'movesCancelled' | 'movesRetargeted' | 'movesThrottled',
  ): Promise<void> {
    const { name } = image.topics.get(topicId)!
    const partitions = [{ partitionIndex: partitionId, replicas }]
    const { topics } = await store.execute.alterPartitionReassignments({ topics: [{ name, partitions }] })
    if (topics[0]!.partitions[0]!.error === undefined) this.#options.monitor.reach[counted] += 1
  }

  /** Those that are running register again after their next heartbeat. */
  #unregisterOriginals({ replicas, addingReplicas }: Partition): void {
    this.#mayUnregister = false
    const originals = replicas.filter((id) => !addingReplicas.includes(id))
    this.#disks.send((store) =>
      Promise.all(originals.map((brokerId) => store.attempt.unregisterBroker({ brokerId }))),
    )
  }

  #liftThrottles(image: ControllerImage): void {
    const names = sides.map(rateOf)
    if (names.every((name) => image.configs.get([ConfigResource.broker, '', name]) === undefined)) return
    const configs = names.map((name) => ({ name, configOperation: ConfigOperation.delete }))
    const resources = [{ resourceType: ConfigResource.broker, resourceName: '', configs }]
    this.#disks.send((store) => store.execute.incrementalAlterConfigs({ resources }))
  }
}

/** Whether a partition has added replicas, all of which are on running brokers and outside the ISR. */
function isCopying({ brokers }: ControllerImage, { addingReplicas, isr }: Partition): boolean {
  const isBehind = (id: number): boolean => brokers.get(id)?.fenced === false && !isr.includes(id)
  return addingReplicas.length > 0 && addingReplicas.every(isBehind)
}
