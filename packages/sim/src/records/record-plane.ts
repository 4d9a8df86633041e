import type { Broker, BrokerOptions, Partition } from '@quorate/broker'
import { type Controller, type ControllerImage, OfflineDirectory } from '@quorate/controller'
import { doubtedReplicas } from '@quorate/controller/internal'
import type { Store } from '@quorate/store'
import type { BrokerExtension } from '../brokers/shared.ts'
import { check } from '../checks/violation.ts'
import type { ApplicationOptions, Host } from '../cluster/application.ts'
import { type Balancing, drawBalancing } from './balancing.ts'
import { BrokerDisks } from './broker-disks.ts'
import { checkElection, hasOnlyCopies, isStuckMove } from './move-checks.ts'
import { MoveOperator } from './move-operator.ts'
import { PartitionWorkload } from './partition-workload.ts'
import { SessionWorkload } from './session-workload.ts'
import { Weather } from './weather.ts'

/** Runs clients against brokers with storage, and checks what the clients see and the disks hold. */
export class RecordPlane implements BrokerExtension {
  readonly allowsCombinedNodes: boolean
  readonly disks: BrokerDisks
  readonly weather: Weather
  readonly balancing: Balancing | undefined
  readonly #options: ApplicationOptions
  readonly #operator: MoveOperator | undefined
  readonly #sessions: SessionWorkload
  readonly #workloads = new Map<string, PartitionWorkload>()
  #seen: ControllerImage | undefined
  #nextStepMs = 0

  constructor(options: ApplicationOptions, faults: { readonly hasFaults: boolean }) {
    this.allowsCombinedNodes = faults.hasFaults
    this.#options = options
    this.weather = new Weather(options, faults)
    this.disks = new BrokerDisks(options, this.weather, (image) => this.#noteElections(image))
    this.#sessions = new SessionWorkload(options, this.disks)
    this.balancing = faults.hasFaults ? drawBalancing(options, this.disks) : undefined
    this.#operator = faults.hasFaults ? new MoveOperator(options, this.disks) : undefined
  }

  brokerOptions(
    host: Host,
    store: Store<Controller>,
    broker: () => Broker | undefined,
  ): Partial<BrokerOptions> {
    return this.disks.brokerOptions(host, store, broker)
  }

  afterEvent(image: ControllerImage): void {
    const { monitor, random, fetchTimeoutMs } = this.#options
    this.balancing?.afterEvent(image)
    const isStepDue = monitor.nowMs >= this.#nextStepMs
    if (image !== this.#seen) this.#noteChanges(image)
    else if (!isStepDue) return
    for (const partition of image.partitions) this.#checkReplicas(image, partition)
    if (!isStepDue) return
    this.#nextStepMs = monitor.nowMs + (random() * fetchTimeoutMs) / 2
    const targets = this.disks.running()
    this.weather.tick(targets.map(({ host }) => host.node.id))
    for (const partition of image.partitions) monitor.check(() => this.#checkLeader(image, partition))
    this.disks.createTopics(image)
    this.balancing?.step(image, this.weather.isCalm)
    this.#operator?.step(image, this.weather.isCalm)
    for (const workload of this.#workloads.values()) workload.step(targets, this.weather)
    this.#sessions.step(image, [...this.#workloads.values()], this.weather)
  }

  missing(image: ControllerImage): string | undefined {
    this.weather.calm()
    for (const partition of image.partitions) {
      const { isr, replicas } = partition
      const workload = this.#workloadOf(image, partition)
      const missing = workload.missing ?? this.#sessions.missingIn(workload)
      if (missing !== undefined && isr.length >= Math.min(this.disks.minInsyncReplicas, replicas.length))
        return missing
    }
    const stuck = [...image.partitions].find((each) => isStuckMove(image, each) && !this.#isWiped(each))
    return stuck
      ? `${logName(stuck)} is being reassigned, and has no leader`
      : (this.#sessions.missingDeletion(image) ?? this.balancing?.missing(image))
  }

  /** Whether the disks of all its last complete replicas are gone for good, so that it must wait for an operator. */
  #isWiped(partition: Partition): boolean {
    const { replicas, isr, eligibleLeaderReplicas, lastKnownElr } = partition
    const last = [...isr, ...eligibleLeaderReplicas, ...lastKnownElr].filter((id) => replicas.includes(id))
    const hasDisk = (id: number): boolean =>
      this.disks.members.get(id)!.disk.electable.has(logName(partition))
    return last.length > 0 && !last.some(hasDisk)
  }

  #workloadOf(image: ControllerImage, partition: Partition): PartitionWorkload {
    const key = logName(partition)
    const workload =
      this.#workloads.get(key) ??
      new PartitionWorkload(partition, image.topics.get(partition.topicId)!.name, this.#options)
    this.#workloads.set(key, workload)
    return workload
  }

  /** The controller elects uncleanly only when every replica with the committed records may have lost some. Without faults, none has. */
  #noteElections(image: ControllerImage): void {
    if (!this.weather.hasFaults) return
    for (const partition of image.partitions) {
      const committed = this.#workloads.get(logName(partition))?.committed
      if (partition.leaderRecoveryState === 0 || committed === undefined || committed.isUnclean) continue
      committed.isUnclean = true
      this.#options.monitor.reach.uncleanElections += 1
    }
  }

  #noteChanges(image: ControllerImage): void {
    const { monitor } = this.#options
    const { reach } = monitor
    for (const [key, { id }] of this.#workloads) {
      if (image.topics.get(id.topicId) !== undefined) continue
      this.#workloads.delete(key)
      reach.topicsDeleted += 1
    }
    for (const partition of image.partitions) {
      this.#workloadOf(image, partition)
      const { topicId, partitionId, isr, leader } = partition
      const before = this.#seen?.partitions.get([topicId, partitionId])
      if (before === undefined) continue
      monitor.check(() => checkElection(image, before, partition))
      if (hasOnlyCopies(image, partition) && !hasOnlyCopies(this.#seen!, before)) reach.onlyCopiesLeft += 1
      const isActive = (id: number): boolean => image.brokers.get(id)?.fenced === false
      if (leader !== before.leader && leader >= 0) reach.partitionLeadersElected += 1
      if (isr.some((id) => !before.isr.includes(id))) reach.isrsExpanded += 1
      if (before.isr.some((id) => !isr.includes(id) && isActive(id))) reach.isrsShrunk += 1
    }
    this.#noteElections(image)
    this.#seen = image
  }

  /** The current leader serves no empty or shortened log. @throws Violation */
  #checkLeader(image: ControllerImage, partition: Partition): void {
    const { topicId, partitionId, leader, leaderEpoch } = partition
    const { committed, name } = this.#workloadOf(image, partition)
    const broker = this.disks.members.get(leader)?.broker()
    if (broker?.serving !== true || broker.partitions.get(topicId, partitionId)?.leaderEpoch !== leaderEpoch)
      return
    const { logEndOffset = Infinity } = broker.replicas!.status(partition) ?? {}
    check(
      committed.isUnclean || logEndOffset >= committed.endOffset,
      'no committed record is lost',
      () => `broker ${leader} serves ${name} up to ${logEndOffset}, and not ${committed.endOffset}`,
    )
  }

  /** Every replica that the controller may elect holds the committed records. */
  #checkReplicas(image: ControllerImage, partition: Partition): void {
    const { committed, verified } = this.#workloadOf(image, partition)
    const { endOffset } = committed
    for (const id of partition.replicas) {
      const member = this.disks.members.get(id)
      if (member?.disk.damaged.has(logName(partition)) !== true) continue
      // A sole replica cannot tell that write from an interrupted one, and no other has its records.
      if (partition.replicas.length === 1) committed.isUnclean = true
      if (member.broker()?.brokerEpoch !== undefined) member.disk.damaged.delete(logName(partition))
    }
    const doubted = doubtedReplicas(partition)
    // A repaired replica rejoins the ISR before its broker has reported the repair, and is not elected until then.
    const isDamaged = (id: number): boolean =>
      partition.directories[partition.replicas.indexOf(id)] === OfflineDirectory.damaged
    const electable = [...partition.isr, ...partition.eligibleLeaderReplicas].filter(
      (id) => !doubted.includes(id) && (!isDamaged(id) || id === partition.leader),
    )
    for (const id of verified.keys()) if (!electable.includes(id)) verified.delete(id)
    for (const id of electable) {
      const { disk, broker } = this.disks.members.get(id)!
      disk.brokerEpochs.add(broker()?.brokerEpoch)
      // The controller learns of a wiped disk when the broker registers.
      const brokerEpoch = image.brokers.get(id)?.brokerEpoch ?? -1
      if (!disk.brokerEpochs.has(brokerEpoch) || image.sweeps.get(id) !== undefined) continue
      disk.electable.add(logName(partition))
      const log = disk.logs.get(logName(partition))
      const from = Math.max(log?.startOffset ?? 0, (verified.get(id) ?? 0) - 1)
      verified.set(id, endOffset)
      if (from >= endOffset) continue
      void Promise.resolve(log?.read(from, Infinity)).then((batches = []) => {
        const payloads = batches.map(({ payload }) => payload)
        this.#options.monitor.check(() => committed.heldBy(id, from, endOffset, payloads))
      })
    }
  }
}

export function logName({ topicId, partitionId }: Partition): string {
  return `${topicId}-${partitionId}`
}
