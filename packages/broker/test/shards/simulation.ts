import assert from 'node:assert/strict'
import { errorCode, sleep } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'
import { Counters } from './counters.ts'

const ids = [11, 12, 13, 14]
const shards = [0, 1]
const expected =
  /^(BROKER_(NOT_LEADER|NOT_ENOUGH_REPLICAS|OUTCOME_UNKNOWN|CLOSED|REPLICA_RESUMED)|STORE_(NO_LEADER|CLOSED|OUTCOME_UNKNOWN))$/

/** Runs counters under faults. @returns the number of confirmed requests @throws at a loss, a stale read, unequal replicas or a stall */
export async function simulate(seed: number): Promise<number> {
  const random = seededRandom(seed)
  const someServers = () => random.shuffled(ids).slice(0, 3)
  const system = await Counters.open(ids, shards.map(someServers), {
    seed,
    controllers: random.chance(0.2) ? 3 : 1,
  })
  const { cluster, servers, disks, isolated } = system
  const { clock, network } = cluster
  const violations: unknown[] = []
  const watched = (work: Promise<unknown>) =>
    work.catch((error: unknown) => void (expected.test(errorCode(error) ?? '') || violations.push(error)))
  const pass = async (ms: number) => {
    await clock.advance(ms)
    if (violations.length > 0) throw violations[0]
  }
  const until = async (what: string, isDone: () => boolean) => {
    for (const dueMs = clock.now() + 60_000; !isDone(); await pass(100))
      assert(
        clock.now() < dueMs,
        `stall: ${what}\n${JSON.stringify([system.partitions, cluster.brokers.map(({ id, state }) => [id, state])])}`,
      )
  }

  /** The longest value of each counter that a client has got. */
  const confirmed = shards.map(() => '')
  let requests = 0
  let marks = 0x100
  let isWriting = true
  let onlyRead: number | undefined
  const request = async (id: number, shard: number, writes: boolean) => {
    const before = confirmed[shard]!
    const value = await (writes
      ? system.increment(id, String.fromCodePoint(marks++), shard)
      : system.read(id, shard))
    assert(
      value.startsWith(before),
      `server ${id} ${writes ? 'has lost an acknowledged write' : 'returned a stale value'}`,
    )
    assert(new Set(value).size === value.length, 'an increment was applied twice')
    if (value.startsWith(confirmed[shard]!)) confirmed[shard] = value
    else assert(confirmed[shard]!.startsWith(value), 'two confirmed values conflict')
    const { isr, eligibleLeaderReplicas } = system.partitions[shard]!
    for (const other of mayLose ? [...isr, ...eligibleLeaderReplicas] : [])
      assert(
        system.valueOn(other, shard).startsWith(value),
        `server ${other} can be elected without a confirmed write`,
      )
    requests += 1
  }
  // Clients use every server that takes itself for a leader.
  const tick = () => {
    if (!isWriting) return
    for (const [id, { broker }] of servers)
      for (const { role, partitionId } of broker.partitions)
        if (role === 'leader') void watched(request(id, partitionId, id !== onlyRead && random.chance(0.75)))
    clock.setTimer(random.between(20, 250), tick)
  }
  tick()

  let lateShare = random.pick([0, 0.01, 0.05])
  const latencyMs = random.pick([2, 20, 60])
  const slow = new Set<number>()
  system.transit = async () => {
    await sleep(clock, random.between(0, random.chance(lateShare) ? 2_500 : latencyMs))
    if (random.chance(lateShare)) throw new Error('connection reset')
  }
  system.publishing = (id) => slow.has(id) && sleep(clock, random.between(0, 3_000))
  /** Whether the controller knows of the last loss of data. */
  let isLossKnown = () => true
  let mayLose = true
  const repair = async () => {
    network.heal()
    isolated.clear()
    slow.clear()
    onlyRead = undefined
    for (const id of ids) if (!servers.has(id)) await system.start(id)
  }
  const faults: Record<string, (id: number, shard: number) => unknown> = {
    repair,
    repairAgain: repair,
    kill: (id) => system.kill(id),
    async restart(id) {
      await (random.chance(0.5) ? system.kill(id) : system.stop(id))
      await system.start(id)
    },
    cutFromControllers: (id) => cluster.cutOff(id),
    cutFromServers: (id) => isolated.add(id),
    // Its requests take effect, and it does not learn of that.
    deafen: (id) =>
      cluster.controllerIds.map((controller) => network.block(`controller-${controller}`, `broker-${id}`)),
    slowPublisher: (id) => slow.add(id),
    move: (_, shard) => void watched(system.move(shard, random.chance(0.8) ? someServers() : null)),
    elect(_, shard) {
      const { replicas, removingReplicas } = system.partitions[shard]!
      const order = random.shuffled(replicas.filter((id) => !removingReplicas.includes(id)))
      void watched(
        system
          .move(shard, order)
          .then(() => system.execute.electLeaders({ election: 'preferred', topicPartitions: null })),
      )
    },
    deposeUnnoticed(id, shard) {
      cluster.cutOff((onlyRead = id))
      faults['elect']!(id, shard)
    },
    /** A leader does not learn that a follower has joined the ISR, and then loses that follower. */
    async admitUnnoticed(id, shard) {
      const { leader, isr } = system.partitions[shard]!
      if (id === leader || !isr.includes(id) || !servers.has(leader)) return
      await system.stop(id)
      await system.start(id)
      const isUnfenced = () => cluster.process(leader).store.image.brokers.get(id)?.fenced === false
      for (let waits = 0; waits < 50 && !isUnfenced(); waits++) await pass(20)
      faults['deafen']!(leader, shard)
      await pass(700)
      isolated.add(id)
      await pass(500)
    },
    async moveAwayAndBack(id, shard) {
      const { replicas } = system.partitions[shard]!
      if (!system.isHealed || !mayLose || replicas.length < 3 || !replicas.includes(id)) return
      slow.add(id)
      await clock.settle(
        watched(
          system.move(
            shard,
            replicas.filter((other) => other !== id),
          ),
        ),
      )
      await pass(50)
      await clock.settle(watched(system.move(shard, [...replicas])))
    },
    failOver: () => cluster.controllerIds.length > 1 && cluster.failOver(),
    suspend(id, shard) {
      const { broker } = servers.get(id)!
      const partition = system.partitions[shard]!
      void broker.suspend(partition)
      clock.setTimer(random.pick([0, 100, 2_000]), () => broker.resume(partition))
    },
    erase(id, shard) {
      if (!mayLose) return
      const { broker } = servers.get(id)!
      const partition = system.partitions[shard]!
      mayLose = false
      isLossKnown = () => false
      const erased = broker.suspend(partition, { hasLostData: true }).then(() => {
        disks.get(id)!.counters.delete(shard)
        broker.resume(partition)
        isLossKnown = () => true
      })
      void watched(erased)
    },
    async loseDisk(id) {
      if (!mayLose) return
      mayLose = false
      await system.kill(id)
      disks.delete(id)
      await system.start(id)
      isLossKnown = () => servers.get(id)?.broker.serving === true
    },
    /** An operator unregisters a server, and starts its disk under another id by mistake. */
    async misplaceDisk(id) {
      // The controller does not trust the data of a server that has been unregistered.
      if (!mayLose) return
      mayLose = false
      isLossKnown = () => servers.get(id)?.broker.serving === true
      await system.kill(id)
      await clock.settle(watched(cluster.process(1).store.attempt.unregisterBroker({ brokerId: id })))
      disks.set(19, disks.get(id)!)
      const isRefused = await system.start(19).then(
        () => false,
        (error: unknown) => errorCode(error) === 'BROKER_STORAGE_MISMATCH',
      )
      assert(isRefused, 'a server has opened the disk of another')
    },
  }
  // Each seed omits some kinds of faults, so that the others meet more often.
  const kinds = Object.keys(faults).filter((name) => name === 'repair' || random.chance(0.55))
  try {
    for (let step = 0; step < 30; step++) {
      const shard = random.pick(shards)
      const id = random.chance(0.5) ? system.partitions[shard]!.leader : random.pick(ids)
      mayLose ||= isLossKnown() && system.isHealed
      if (servers.has(id)) await faults[random.pick(kinds)]!(id, shard)
      else if (id > 0) await system.start(id)
      await pass(random.between(0, random.pick([50, 400, 2_500])))
    }
    lateShare = 0
    await repair()
    await pass(3_000)
    for (const { partitionId, replicas, removingReplicas } of system.partitions)
      if (replicas.length - removingReplicas.length < 3)
        await clock.settle(system.move(partitionId, someServers()))
    await until('the ISRs do not fill', () => system.isHealed)

    isolated.add(random.pick(ids))
    const before = confirmed.map(({ length }) => length)
    await until('one isolated server stops the writes', () =>
      confirmed.every(({ length }, shard) => length > before[shard]! + 3),
    )
    isolated.clear()
    isWriting = false
    await until('the ISRs do not fill again', () => system.isHealed)
    await pass(500)
    for (const { partitionId, leader, isr } of system.partitions) {
      await clock.settle(request(leader, partitionId, false))
      for (const id of isr)
        assert(system.valueOn(id, partitionId) === confirmed[partitionId], `in-sync replica ${id} differs`)
    }
    return requests
  } finally {
    isWriting = false
    await cluster.close()
  }
}
