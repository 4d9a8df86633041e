import { check } from '../checks/violation.ts'
import type { ScenarioReport } from '../scenario/scenario.ts'
import { clockRates } from './checks/calls.ts'
import { idOf } from './checks/model.ts'
import { groupOf } from './definition.ts'
import { fleetFaults, isolate, leaderOf, pause, type Stage } from './faults.ts'
import { Machine } from './machine.ts'
import { Operator } from './operator.ts'
import { idsFrom, Site } from './site.ts'

/** Session timeouts for which faults are injected. */
const faultySessions = 12
/** Milliseconds that a unit which has failed may wait for its next start. */
const maxBackoffMs = 30_000

/** What a test adds to the faults of a seed, once the fleet has recovered from those. */
export interface ForcedFleet {
  /** The clients have the slowest clocks and the voters the fastest. A client is assigned a unit, and cut off until its session has ended. */
  readonly isolatesSlowMember?: boolean
  /** A backup is taken and restored. */
  readonly restores?: boolean
}

/**
 * Runs a fleet whose members are voters, observers and clients, beside clients that follow its rows. First anything may fail, and the
 * store may be restored. Then every unit must run, the idle fleet must write nothing, and a failover must end no session.
 *
 * @throws Violation, where a rule is broken
 */
export async function runFleet(
  seed: number,
  print?: (line: string) => void,
  forced: ForcedFleet = {},
): Promise<ScenarioReport> {
  const site = new Site(seed, print)
  const { voterIds, observerIds, random } = site
  const rates = forced.isolatesSlowMember === true ? clockRates : undefined
  const machines = [
    ...voterIds.map((id) => new Machine(site, id, 'voter', rates?.max)),
    ...observerIds.map((id) => new Machine(site, id, 'observer')),
    ...idsFrom(201, 2 + random.upTo(2)).map((id) => new Machine(site, id, 'client', rates?.min)),
    ...idsFrom(301, 2).map((id) => new Machine(site, id, 'router')),
  ]
  const stage = { site, machines }
  const operator = new Operator(stage)
  await injectFaults(stage, operator)
  await recover(stage, operator)
  if (forced.isolatesSlowMember === true) await isolateClient(stage)
  if (forced.restores === true) await restoreBackup(stage, operator)
  await checkIdle(stage)
  if (voterIds.length > 1) await checkFailover(stage)
  return {
    seed,
    profile: 'sessions',
    voters: voterIds.length,
    observers: observerIds.length,
    virtualMs: site.time.nowMs,
    events: site.events.events,
    traceHash: site.events.hash,
    reach: site.reach,
  }
}

async function injectFaults(stage: Stage, operator: Operator): Promise<void> {
  const { site, machines } = stage
  const { random, time, sessionTimeoutMs } = site
  const faults = random.shuffled(fleetFaults).slice(random.upTo(fleetFaults.length - 2))
  // Each is a share of the steps, of which a session timeout has ten.
  const faultRate = random.pick([0.08, 0.15, 0.3])
  const restoreRate = random.pick([0, 0.01, 0.02])
  for (const machine of machines) machine.start()
  while (time.nowMs < faultySessions * sessionTimeoutMs) {
    await site.run(random() * 0.2 * sessionTimeoutMs)
    for (const machine of machines) {
      if (machine.isOutdated && random.chance(0.05)) machine.kill()
      if (random.chance(0.2)) machine.start()
    }
    await site.run(0)
    for (let count = random.upTo(3); count > 0; count--) operator.change()
    if (restoreRate > 0 && random.chance(0.08)) operator.backUp()
    await site.run(random() * random() * 20)
    if (random.chance(faultRate)) random.pick(faults)(stage)
    else if (random.chance(restoreRate)) await operator.restore()
  }
}

async function recover(stage: Stage, operator: Operator): Promise<void> {
  const { site, machines } = stage
  site.trace(0, 'fault', 'the faults end')
  site.hasFaults = false
  site.network.heal()
  site.network.faults = site.healthyNetwork
  for (const machine of machines) {
    if (machine.isOutdated) machine.kill()
    machine.host?.clock.resume()
  }
  await converge(stage, () => (operator.isBusy ? 'a command has no outcome' : undefined))
}

async function isolateClient(stage: Stage): Promise<void> {
  const { site, machines } = stage
  const machine = machines.find(({ kind }) => kind === 'client')!
  const { execute } = machine.client!
  const unit = 'u99'
  const assigned = execute.add({ unit }).then(() => execute.move({ unit, to: machine.member!.id }))
  assigned.catch((error: unknown) => machine.host?.fail('a process of a fleet fails only by a fault', error))
  await converge(stage)
  const absenceMs = 1.5 * site.sessionTimeoutMs
  isolate(stage, machine, absenceMs)
  await site.run(absenceMs)
  await converge(stage)
}

async function restoreBackup(stage: Stage, operator: Operator): Promise<void> {
  operator.backUp()
  await stage.site.run(stage.site.sessionTimeoutMs / 10)
  await operator.restore()
  await recover(stage, operator)
}

/** Starts the processes that have ended, and runs until nothing has been missing for a session timeout. */
async function converge(stage: Stage, pending: () => string | undefined = () => undefined): Promise<void> {
  const { site, machines } = stage
  const { time, sessionTimeoutMs } = site
  const limitMs = time.nowMs + maxBackoffMs + 8 * sessionTimeoutMs
  for (let sinceMs = time.nowMs; time.nowMs < sinceMs + sessionTimeoutMs;) {
    for (const machine of machines) machine.start()
    await site.run(sessionTimeoutMs / 10)
    const what = pending() ?? missing(stage)
    if (what === undefined) continue
    check(time.nowMs < limitMs, 'every unit runs once the faults end', () => what)
    sinceMs = time.nowMs
  }
}

function missing(stage: Stage): string | undefined {
  const { site, machines } = stage
  const { tables } = site.model
  const online = new Set<string>()
  for (const { id, member, router } of machines) {
    if (router?.isUpToDate === false) return `router ${id} lacks changes`
    if (router !== undefined) continue
    if (member?.state !== 'online') return `the member on ${id} is ${member?.state ?? 'joining'}`
    online.add(member.id)
  }
  const voters = leaderOf(stage)
    ?.node!.members.view()
    .members.filter(({ isVoter }) => isVoter).length
  if (voters !== site.voterIds.length) return `the quorum has ${voters} voters`
  for (const { id, silentMs } of tables['workers.members'].values())
    if (!online.has(id) || silentMs > 0) return `the member ${id} is silent, and has a session`
  for (const { id, owner, target, token } of tables['workers.units'].values()) {
    if (owner === undefined || owner !== target) return `${id} is on ${owner}, and assigned to ${target}`
    if (site.calls.active(id)[0]?.token !== token) return `${id} does not run on ${owner}`
  }
  for (const unit of site.calls.units)
    if (!tables['workers.units'].has(idOf(unit)) && site.calls.active(unit).length > 0)
      return `${unit} is removed, and runs`
  const [failure] = tables['workers.failures'].values()
  if (failure !== undefined) return `${failure.unit} runs, and is listed as failing`
  return site.placement === 'stable' ? uneven(site, online) : undefined
}

function uneven({ model }: Site, members: ReadonlySet<string>): string | undefined {
  const all = [...model.tables['workers.units'].values()]
  // The units without a group count only in the loads.
  for (const units of Map.groupBy(all, ({ id }) => groupOf(id))
    .set(undefined, all)
    .values()) {
    const counts = Array.from(members, (member) => units.filter(({ owner }) => owner === member).length)
    if (Math.max(...counts) - Math.min(...counts) > 1)
      return `the members have ${counts.join(', ')} of ${units.map(({ id }) => id).join(', ')}`
  }
  return undefined
}

async function checkIdle({ site }: Stage): Promise<void> {
  const { model, sessionTimeoutMs } = site
  const { batches } = model
  site.trace(0, 'fault', 'idle')
  await site.run(1.5 * sessionTimeoutMs)
  check(model.batches === batches, 'an idle fleet writes nothing', () => `${model.batches - batches} batches`)
  site.reach.idleFleetsChecked += 1
}

/** The leader is lost in one way, for longer than a session. Only its own member may lose its session. */
async function checkFailover(stage: Stage): Promise<void> {
  const { site } = stage
  const { random, model, reach, sessionTimeoutMs } = site
  const leader = leaderOf(stage)!
  const others = [...model.tables['workers.members'].values()].filter(
    ({ info }) => info.machine !== leader.id,
  )
  const absenceMs = 2.5 * sessionTimeoutMs
  site.trace(leader.id, 'fault', 'failover')
  random.pick([
    () => leader.kill(),
    () => leader.kill(true),
    () => void leader.stop(),
    () => pause(site, leader, absenceMs),
  ])()
  await site.run(absenceMs)
  for (const { id, session } of others) {
    check(
      model.isLive({ member: id, session }),
      'a failover ends no session',
      () => `${id} has lost its session`,
    )
    reach.sessionsOverFailovers += 1
  }
  await converge(stage)
}
