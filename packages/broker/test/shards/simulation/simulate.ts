import assert from 'node:assert/strict'
import { sleep } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'
import { Counters } from '../counters.ts'
import { Clients } from './clients.ts'
import { crashes, crashServers } from './faults/crashes.ts'
import type { FaultContext, Faults } from './faults/fault.ts'
import { hangs } from './faults/hangs.ts'
import { erasures, losses } from './faults/losses.ts'
import { minimums, restoreMinimum } from './faults/minimum.ts'
import { moves } from './faults/moves.ts'
import { outages } from './faults/outages.ts'
import { successors } from './faults/successors.ts'
import { volumes } from './faults/volumes.ts'
import { Labels } from './labels.ts'
import { ids, Machines } from './machines.ts'
import { observerOf } from './observer.ts'
import { Risk } from './risk.ts'
import { Run } from './run.ts'

type Context = FaultContext<Counters> & { readonly clients: Clients }

const shards = [0, 1]
const faults: Faults<Context> = {
  repair,
  repairAgain: repair,
  ...outages,
  ...hangs,
  ...moves,
  ...erasures,
  ...losses,
  ...successors,
  ...minimums,
  ...crashes,
  ...volumes(repair),
}

/** Runs counters under faults. @returns the counts of requests and faults @throws at a loss, a stale read, unequal replicas or a stall */
export async function simulate(
  seed: number,
  print?: (line: string) => void,
): Promise<Record<string, number>> {
  const random = seededRandom(seed)
  const someServers = (): number[] => random.shuffled(ids).slice(0, 3)
  const assignments = shards.map(someServers)
  const cluster = { seed, controllers: random.chance(0.2) ? 3 : 1 }
  // With two shards, only a limit of 1 makes a copy wait.
  const limit = random.chance(0.5) ? { maxCopiesPerFollower: 1 } : {}
  const system = await Counters.open(ids, assignments, cluster, 2, limit)
  const { clock } = system.cluster
  const run = new Run(system, random)
  const risk = new Risk(system)
  const clients = new Clients(run, risk)
  const slow = new Set<number>()
  const observer = observerOf(system.cluster, (message) => run.violate(message), print)
  const labels = (system.labels = new Labels(clock, random, observer))
  const machines = new Machines(system)
  const late = { share: random.pick([0, 0.01, 0.05]) }
  const parts = { machines, clients, risk, labels, observer, noises: [late] }
  const context = { run, system, random, slow, someServers, ...parts }
  const latencyMs = random.pick([2, 20, 60])
  system.transit = async () => {
    await sleep(clock, random.between(0, random.chance(late.share) ? 2_500 : latencyMs))
    if (random.chance(late.share)) throw new Error('connection reset')
  }
  system.publishing = (machine) => slow.has(machine) && sleep(clock, random.between(0, 3_000))
  try {
    if (random.chance(0.1)) await loseUnwrittenDisks(context)
    clients.pause(0)
    labels.share = random.pick([0, 0.05, 0.3])
    await injectFaults(context)
    late.share = labels.share = 0
    await checkRecovery(context)
    return { ...observer.counts, 'confirmed requests': clients.requests }
  } finally {
    clients.pause(Infinity)
    await system.cluster.close()
  }
}

/** A counter needs no creation, so a new shard is missing only from a new disk. */
async function loseUnwrittenDisks(context: Context): Promise<void> {
  const { run, system, machines, observer } = context
  observer.count('crashes of all servers before a new shard is created')
  await crashServers(context)
  for (const id of ids) system.swapped.add(id)
  for (const id of ids) await machines.start(id, { isWiped: true })
  await run.until('a new shard needs an operator', () => ids.every(machines.isRegistered) && system.isHealed)
  system.swapped.clear()
}

async function injectFaults(context: Context): Promise<void> {
  const { run, system, random, machines, risk, observer } = context
  // Each seed omits some kinds of faults, so that the others meet more often.
  const kinds = Object.keys(faults).filter((name) => name === 'repair' || random.chance(0.55))
  for (let step = 0; step < 30; step++) {
    const shard = random.pick(shards)
    const id = random.chance(0.5) ? system.partitions[shard]!.leader : random.pick(ids)
    const [machine] = random.shuffled(machines.running(id))
    risk.review()
    if (machine !== undefined) {
      const kind = random.pick(kinds)
      observer.count(`fault ${kind}`)
      observer.trace?.(`fault ${kind} on machine ${machine} and shard ${shard}`)
      await faults[kind]!(context, { id, machine, shard })
    } else if (id > 0) await machines.start(id)
    await run.pass(random.between(0, random.pick([50, 400, 2_500])))
  }
}

/** Ends every fault, except that a displaced process keeps running. */
async function repair(context: Context): Promise<void> {
  const { system, machines, clients, slow } = context
  system.cluster.network.heal()
  system.isolated.clear()
  slow.clear()
  clients.onlyRead = undefined
  await restoreMinimum(context)
  for (const id of ids) await machines.start(id)
}

async function checkRecovery(context: Context): Promise<void> {
  const { run, system, random, clients, someServers } = context
  const { clock } = system.cluster
  const { confirmed } = clients
  await repair(context)
  await run.pass(3_000)
  // A move to a server that was unregistered is refused until it has returned.
  await run.until('a server does not register', () =>
    ids.every((id) => system.cluster.image.brokers.get(id) !== undefined),
  )
  for (const { partitionId, replicas, removingReplicas } of system.partitions)
    if (replicas.length - removingReplicas.length < 3)
      await clock.settle(system.move(partitionId, someServers()))
  await run.until('the ISRs do not fill', () => system.isHealed)

  system.isolated.add(system.machineOf(random.pick(ids))!)
  const before = confirmed.map(({ length }) => length)
  await run.until('one isolated server stops the writes', () =>
    confirmed.every(({ length }, shard) => length > before[shard]! + 3),
  )
  system.isolated.clear()
  clients.pause(Infinity)
  await run.until('the ISRs do not fill again', () => system.isHealed)
  await run.pass(500)
  for (const { partitionId, leader, isr } of system.partitions) {
    await clock.settle(clients.request(system.machineOf(leader)!, partitionId, false))
    for (const id of isr)
      assert(
        system.valueOn(system.machineOf(id)!, partitionId) === confirmed[partitionId],
        `in-sync replica ${id} differs`,
      )
  }
}
