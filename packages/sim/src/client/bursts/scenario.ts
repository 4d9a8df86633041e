import { sleep } from '@quorate/base'
import type { Image } from '@quorate/store'
import { check } from '../../checks/violation.ts'
import type { ScenarioReport } from '../../scenario/scenario.ts'
import { Site } from '../site.ts'
import type { BurstCaller } from './caller.ts'
import { BurstCluster } from './cluster.ts'
import type { BurstDefinition } from './definition.ts'
import { drawRequestLimit } from './plan.ts'

const rounds = 3
/** The longest time in which no call of a client ends, although it reads. A stale count may add its patience. */
const maxStallMs = 3_000
/** The same after a lost connection or leader. */
const recoveryMs = 20_000

/**
 * Runs bursts of calls with large results, under limits of a few KiB. The first round has no fault but a client that stops reading.
 *
 * @throws Violation, where a rule is broken
 */
export async function runBursts(seed: number, print?: (line: string) => void): Promise<ScenarioReport> {
  const site = new Site(seed, print)
  const { random, reach } = site
  const cluster = new BurstCluster(site)
  const { quorum, callers } = cluster
  await quorum.heal()
  const beating: BurstCaller[] = []
  for (let count = 1 + random.upTo(3); count > 0; count--) {
    const followerIds = site.voterIds.filter((id) => id !== quorum.leader.id)
    const relayId = random.chance(0.35) ? random.pick(followerIds) : undefined
    const requestLimit = drawRequestLimit(random)
    const caller = await cluster.addCaller(relayId, requestLimit)
    // Behind a limit on requests, a heartbeat waits like any other.
    if (relayId === undefined && requestLimit === Infinity && random.chance(0.7)) beating.push(caller)
    reach.burstsThroughRelays += Number(relayId !== undefined)
  }
  for (let round = 0; round < rounds; round++) {
    const bursts = callers.map((caller) =>
      sleep(site.portsOf(0).clock, random.between(0, 30)).then(() => caller.burst()),
    )
    await site.run(random.between(0, 100))
    if (random.chance(0.4)) stopReading(site, cluster)
    if (round > 0 && random.chance(0.4)) await disturb(site, cluster)
    await untilEnded(site, cluster, bursts, beating)
  }
  await checkEffects(site, cluster)
  reach.runsThatDeferred += Number(cluster.hasDeferred)
  reach.runsThatClosedGates += Number(cluster.hasClosedGate)
  reach.runsWithBackpressure += Number(cluster.hasDeferred && cluster.hasClosedGate)
  return site.report(seed)
}

function stopReading(site: Site, { callers, streams }: BurstCluster): void {
  const { id } = site.random.pick(callers)
  const ms = site.random.pick([300, 2_000, 6_000])
  site.trace(id, 'fault', `reads nothing for ${ms} ms`)
  site.reach.clientsStoppedReading += 1
  streams.stopReading(id, ms)
}

async function disturb(site: Site, cluster: BurstCluster): Promise<void> {
  const { random } = site
  const { quorum, callers } = cluster
  const fault = random.pick(['client', 'node', 'crash'] as const)
  const { id } = fault === 'client' ? random.pick(callers) : random.pick([quorum.leader, ...quorum.voters])
  site.trace(id, 'fault', 'loses its connections')
  if (fault === 'crash') quorum.voters.find((voter) => voter.id === id)!.kill()
  cluster.reset(id, fault === 'crash')
  await quorum.heal()
}

async function untilEnded(
  site: Site,
  { callers, streams, plan: { queues } }: BurstCluster,
  bursts: readonly Promise<void>[],
  beating: readonly BurstCaller[],
): Promise<void> {
  const { time } = site
  const heartbeats: Promise<void>[] = []
  let left = bursts.length
  for (const burst of bursts)
    burst.then(
      () => (left -= 1),
      (error: unknown) => site.fail(0, error),
    )
  const stallMs =
    maxStallMs + (queues.kind === 'stale' ? queues.limits.patiencesMs.reduce((a, b) => a + b) : 0)
  while (!(await site.run(200, () => left === 0 && streams.stopped.size === 0))) {
    heartbeats.push(...beating.map((caller) => caller.heartbeat()))
    for (const caller of callers) {
      if (streams.stopped.has(caller.id) || caller.openCalls === 0) caller.progressMs = time.nowMs
      check(
        time.nowMs - caller.progressMs < (caller.isDisturbed ? recoveryMs : stallMs),
        'a burst does not stall',
        () => `${caller.openCalls} calls of client ${caller.id} wait since ${caller.progressMs.toFixed()} ms`,
      )
    }
  }
  await site.finish('a heartbeat', Promise.all(heartbeats))
}

async function checkEffects(site: Site, { quorum, callers, calls, deferred }: BurstCluster): Promise<void> {
  await site.run(1_000)
  // Only a later command tells the leader that the copies of ended calls need no reply.
  await site.finish('a heartbeat', Promise.all(callers.map((caller) => caller.acknowledge())))
  await site.run(100)
  const { store } = quorum.leader
  await site.finish('a barrier', store.barrier())
  const { effects } = store.image as Image<BurstDefinition>
  for (const { number, kind, outcome } of calls) {
    const count = effects.get(number)?.count ?? 0
    check(
      kind !== 'put' || count === 1 || (count === 0 && outcome === 'failed'),
      'the commands of a client run once and in order',
      () => `call ${number} has ${outcome}, and has written ${count} times`,
    )
  }
  for (const [id, count] of deferred)
    check(count === 0, 'a burst does not stall', () => `node ${id} still defers ${count} commands`)
}
