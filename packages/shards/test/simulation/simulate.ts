import assert from 'node:assert/strict'
import { sleep } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'
import { sessionTimeoutMs } from '../../../broker/test/shards/sharded-system.ts'
import { crashes } from '../../../broker/test/shards/simulation/faults/crashes.ts'
import type { Faults } from '../../../broker/test/shards/simulation/faults/fault.ts'
import { losses } from '../../../broker/test/shards/simulation/faults/losses.ts'
import { minimums } from '../../../broker/test/shards/simulation/faults/minimum.ts'
import { moves } from '../../../broker/test/shards/simulation/faults/moves.ts'
import { outages } from '../../../broker/test/shards/simulation/faults/outages.ts'
import { successors } from '../../../broker/test/shards/simulation/faults/successors.ts'
import { volumes } from '../../../broker/test/shards/simulation/faults/volumes.ts'
import { Labels } from '../../../broker/test/shards/simulation/labels.ts'
import { Machines } from '../../../broker/test/shards/simulation/machines.ts'
import { type Observer, observerOf } from '../../../broker/test/shards/simulation/observer.ts'
import { Risk } from '../../../broker/test/shards/simulation/risk.ts'
import { Run } from '../../../broker/test/shards/simulation/run.ts'
import { TestCluster } from '../../../broker/test/support/cluster.ts'
import { earlyFencings } from '../../../controller/src/state/early-fencings.ts'
import { Clients } from './clients.ts'
import { type Context, ids, repair } from './context.ts'
import { damages } from './faults/damages.ts'
import { disks } from './faults/disks.ts'
import { operations } from './faults/operations.ts'
import { verdicts } from './faults/verdicts.ts'
import { drawProfile } from './profile.ts'
import { bursts } from './scenarios/bursts.ts'
import { replication } from './scenarios/replication.ts'
import { type Scenario, write } from './scenarios/scenario.ts'
import { storages } from './scenarios/storages.ts'
import { topics } from './scenarios/topics.ts'
import { Lists } from './system.ts'
import { eventScenarios } from './tables/events.ts'
import { tableFaults } from './tables/faults.ts'
import { tableScenarios } from './tables/scenarios.ts'
import { sharedRequests } from './tables/shared-requests.ts'
import { Subscriber } from './tables/subscriber.ts'
import { configsOf, replaceTopic } from './topics.ts'

const steps = 18
const scenarios = { ...replication, ...bursts, ...storages, ...topics }
const packageFaults: Faults<Context> = {
  repair,
  repairAgain: repair,
  ...outages,
  ...moves,
  ...losses,
  ...successors,
  ...minimums,
  ...damages,
  ...disks,
  ...operations,
  ...verdicts,
  ...crashes,
  ...volumes(repair),
}

/**
 * Runs the package and its client under faults.
 *
 * @param print - receives one line for each event
 * @param hasTables - the servers have a definition, instead of a storage of their own
 * @returns the counts of requests and faults
 * @throws at a history that is not linearizable, unequal replicas, a broken promise to the storage, or a stall
 */
export async function simulate(
  seed: number,
  print?: (line: string) => void,
  hasTables = false,
): Promise<Record<string, number>> {
  const random = seededRandom(seed)
  // Consecutive seeds run every scenario in turn. The balancer would move the replicas that a scenario has chosen.
  // The other scenarios need a second topic.
  const all = Object.entries(
    hasTables ? { ...replication, ...tableScenarios, ...sharedRequests, ...eventScenarios } : scenarios,
  )
  const named = all[seed % (all.length + 6)]
  const profile = {
    ...drawProfile(random, hasTables),
    ...(named && { hasBalancer: false, ...named[1].needs }),
  }
  const { controllers, hasBalancer } = profile
  const settings = { balancer: hasBalancer && { replaceAfterMs: sessionTimeoutMs } }
  const cluster = await TestCluster.open({ seed, controllers, brokers: 0, sessionTimeoutMs, settings })
  const { clock } = cluster
  const observer = observerOf(cluster, (message) => run.violate(message), print)
  const { counts } = observer
  observer.trace?.(JSON.stringify(profile))
  if (hasBalancer) observer.count('seeds with the balancer')
  observer.count(`seeds with minimum ${profile.minimum}${profile.mayLose ? ', outside the assumptions' : ''}`)
  const system = new Lists(cluster, profile, random, observer)
  const run: Run<Lists> = new Run(system, random)
  const labels = (system.labels = new Labels(clock, random, observer))
  const slow = new Set<number>()
  system.publishing = (machine) => slow.has(machine) && sleep(clock, random.between(0, 3_000))
  const someServers = (): number[] => random.shuffled(ids).slice(0, 3)
  for (const id of ids) await system.start(id)
  await cluster.until(() => cluster.brokers.every(({ serving }) => serving))
  const configs = configsOf(profile)
  const numbers = Array.from({ length: system.shardCount }, (_, index) => index)
  const common = profile.isAligned ? someServers() : undefined
  const assignments = numbers.map((partitionIndex) => ({
    partitionIndex,
    brokerIds: common ?? someServers(),
  }))
  await clock.settle(
    system.execute.createTopics({ topics: [{ name: system.topicName, assignments, configs }] }),
  )
  system.names.push(...numbers.map((partitionId) => ({ topicName: system.topicName, partitionId })))
  const clients = new Clients(run, ids, observer)
  clients.shards = [0, 1]
  const parts = {
    machines: new Machines(system),
    risk: new Risk(system),
    oldDisks: new Map(),
    labels,
    observer,
    noises: [system.wires, system.diskFaults],
  }
  const context: Context = { run, system, random, clients, slow, someServers, profile, counts, ...parts }
  for (const shard of clients.shards) await write(context, 2, shard)
  if (named !== undefined) await runScenario(context, observer, ...named)
  const subscribers =
    profile.keepEventsMs === undefined
      ? []
      : [ids, ids.toReversed()].map((machines) => new Subscriber(context, machines))
  for (const subscriber of subscribers) subscriber.start(random.pick([0, 0.03, 0.2]))
  await injectFaults(context, observer)
  await checkRecovery(context, subscribers)
  const result = { ...counts, 'early fencings': earlyFencings.get(cluster.image)?.count ?? 0 }
  await clock.settle(clients.close())
  await system.kill(...system.servers.keys())
  await run.pass(0)
  await cluster.close()
  return result
}

async function runScenario(
  context: Context,
  { count, trace }: Observer,
  name: string,
  scenario: Scenario,
): Promise<void> {
  const { run, system } = context
  await run.pass(100)
  count(`scenario ${name}`)
  trace?.(`scenario ${name}`)
  const { leader, replicas } = system.partitions[0]!
  await scenario.run(context, leader, replicas.filter((id) => id !== leader) as [number, number])
}

async function injectFaults(context: Context, { count, trace }: Observer): Promise<void> {
  const { run, system, random, machines, clients, risk, profile, oldDisks } = context
  // A scenario's topic may have one replica, or a list that would make every read costly.
  const faults = profile.hasTables ? { ...packageFaults, ...tableFaults } : packageFaults
  if (profile.hasTables ? random.chance(0.2) : system.names.length > 2 || random.chance(0.5))
    await replaceTopic(context)
  // Neither a minimum of 1 nor a single replica survives a loss of data.
  if (profile.minimum === 1 || profile.replicas === 1) risk.take('minimum', () => false)
  // Each seed omits some kinds of faults, so that the others meet more often.
  const kinds = Object.keys(faults).filter(
    (name) => name === 'repair' || (random.chance(0.55) && (profile.minimum === 2 || !(name in minimums))),
  )
  Object.assign(system.wires, {
    share: random.pick([0, 0.003, 0.02]),
    duplicates: random.pick([0, 0.05]),
    jitterMs: random.pick([0, 0, 30]),
  })
  Object.assign(system.diskFaults, {
    share: random.pick([0, 0.01, 0.05]),
    syncMs: random.pick([0, 10]),
    changeMs: random.pick([0, 0, 2, 8]),
    queryMs: random.pick([0, 0, 5]),
    commitMs: random.pick([0, 100]),
    snapshotMs: random.pick([0, 100]),
  })
  context.labels.share = random.pick([0, 0.05, 0.3])
  clients.abortShare = random.pick([0, 0.05, 0.3])
  clients.refusalShare = 0.3
  clients.pause(0)
  for (let step = 0; step < steps; step++) {
    if (step % 6 === 0)
      for (const [machine, disk] of system.disks) oldDisks.set(machine, structuredClone(disk))
    const shard = random.upTo(system.partitions.length)
    const id = random.chance(0.5) ? system.partitions[shard]!.leader : random.pick(ids)
    const [machine] = random.shuffled(machines.running(id))
    risk.review()
    clients.writeShare = random.pick([0, 0.2, 0.7, 0.7, 1])
    if (machine !== undefined) {
      const kind = random.pick(kinds)
      count(`fault ${kind}`)
      trace?.(`fault ${kind} on machine ${machine} and shard ${shard}`)
      await faults[kind]!(context, { id, machine, shard })
    } else if (id > 0) await machines.start(id)
    await run.pass(random.between(0, random.pick([50, 400, 2_500])))
  }
}

async function checkRecovery(context: Context, subscribers: readonly Subscriber[]): Promise<void> {
  const { run, system, clients, profile, someServers } = context
  const { wires, diskFaults, cluster } = system
  // From here on, no request can hide a difference or repair it.
  clients.pause(Infinity)
  for (const subscriber of subscribers) subscriber.stop()
  Object.assign(wires, { share: 0, duplicates: 0, stragglers: 0 })
  diskFaults.share = context.labels.share = clients.abortShare = 0
  await repair(context)
  await run.until('requests do not end', () => clients.pending === 0 && wires.delayed === 0)
  await run.until('the servers do not return', () =>
    ids.every((id) => system.servers.get(system.machineOf(id)!)?.broker.serving === true),
  )
  for (const [shard, { replicas, removingReplicas }] of system.partitions.entries())
    if (system.names[shard]!.topicName === system.topicName && replicas.length - removingReplicas.length < 3)
      await run.settle(system.move(shard, someServers()))
  await run.until('the ISRs do not fill', () => system.isHealed)
  await run.until('idle replicas differ', () => system.isHealed && system.isEqual)
  const isTidy = (id: number): boolean =>
    system.disks.get(system.machineOf(id)!)!.replicas.size ===
    system.partitions.filter(({ replicas }) => replicas.includes(id)).length
  await run.until('a disk keeps a moved or deleted replica', () => ids.every(isTidy))
  // An abandoned transfer expires after a minute.
  const isReleased = (): boolean => ![...system.storages.values()].some((one) => one.hasOpenTransfers)
  assert(await run.within(70_000, isReleased, 500), 'a snapshot or an installation is left open')
  await run.until(
    'unused rows stay',
    () => !ids.some((id) => system.databases.get(system.machineOf(id)!)?.hasLeftovers),
  )
  const machines = ids.map((id) => system.machineOf(id)!)
  const client = clients.connect(machines, { timeoutMs: 30_000 })
  for (const subscriber of subscribers) subscriber.start()
  for (const shard of system.names.keys()) {
    // The writes of callers that have given up may still wait, and the read follows them.
    const read = await cluster.clock.settle(clients.read(shard, client))
    const final = system.stored(system.partitions[shard]!.leader, shard)!.marks
    assert.deepEqual(read, final, `a read of shard ${shard} does not return what its replicas have`)
    await run.until('a subscriber stays behind', () =>
      subscribers.every((one) => one.hasRead(shard, final.length)),
    )
    const history = clients.historyOf(shard)
    history.checkIntegrity(final, profile.hasTables && profile.mayLose)
    if (!profile.mayLose) history.checkLinearizable(final)
  }
  for (const subscriber of subscribers) subscriber.stop()
  await run.pass(0)
}
