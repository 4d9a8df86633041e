import { messageFaults } from '../faults/message-faults.ts'
import { partitionShapes } from '../faults/partitions.ts'
import type { Machine } from './machine.ts'
import type { Site } from './site.ts'

/** The machines of a run. */
export interface Stage {
  readonly site: Site
  readonly machines: readonly Machine[]
}

/** The running voter that leads the latest epoch. */
export function leaderOf({ machines }: Stage): Machine | undefined {
  const epochOf = ({ node }: Machine): number => node!.members.view().term
  return machines
    .filter(({ id, node, isOutdated }) => !isOutdated && node?.members.view().leaderId === id)
    .toSorted((one, other) => epochOf(other) - epochOf(one))[0]
}

/** Milliseconds that a fault lasts. Many end about when a lease or a session does. */
function durationMs({ random, sessionTimeoutMs }: Site): number {
  return (
    random.pick([random.between(0, 0.5), random.between(0.5, 1.1), random.between(1, 2)]) * sessionTimeoutMs
  )
}

function victimOf(stage: Stage): Machine {
  const { random } = stage.site
  return (random.chance(0.2) ? leaderOf(stage) : undefined) ?? random.pick(stage.machines)
}

function memberOf({ site, machines }: Stage): Machine {
  return site.random.pick(machines.filter(({ kind }) => kind !== 'router'))
}

/** Pauses the process of `machine`, as SIGSTOP does. */
export function pause(site: Site, { id, host }: Machine, forMs: number): void {
  if (host === undefined) return
  site.reach.stops += 1
  site.trace(id, 'fault', `paused for ${forMs.toFixed(0)} ms`)
  host.clock.stop()
  site.time.setTimer(forMs, () => host.clock.resume())
}

/** The response to the next `command` of a member waits for a whole pause, which often outlasts its session. */
function pauseAfterSending(
  site: Site,
  machine: Machine,
  command: 'workers.heartbeat' | 'workers.join',
): void {
  const action = (): void => {
    if (!site.hasFaults) return
    site.reach.pausesAfterSending += 1
    pause(site, machine, site.random.between(0.6, 1.6) * site.sessionTimeoutMs)
  }
  if (machine.host !== undefined) machine.host.afterSending = { command, action }
}

function crash(site: Site, machine: Machine): void {
  site.reach.crashes += Number(machine.host !== undefined)
  machine.kill(site.random.chance(0.3))
}

/** Replaces any earlier partition. */
function partition(
  site: Site,
  name: string,
  links: readonly (readonly [number, number])[],
  forMs: number = durationMs(site),
): void {
  const { network, time, reach } = site
  const count = (reach.partitions += 1)
  site.trace(0, 'fault', `partition ${name}`)
  network.heal()
  for (const [from, to] of links) network.block(from, to)
  time.setTimer(forMs, () => {
    if (reach.partitions !== count) return
    site.trace(0, 'fault', 'heal')
    network.heal()
  })
}

/** Cuts a machine off from all others. @param forMs - @default a random duration */
export function isolate({ site, machines }: Stage, { id }: Machine, forMs?: number): void {
  const links = machines.flatMap((other) => [[id, other.id] as const, [other.id, id] as const])
  partition(site, `isolates ${id}`, links, forMs)
}

/** Every fault but a restore. A process that has ended is started again by the scenario. */
export const fleetFaults: readonly ((stage: Stage) => void)[] = [
  (stage) => crash(stage.site, victimOf(stage)),
  (stage) => crash(stage.site, leaderOf(stage) ?? victimOf(stage)),
  (stage) => void victimOf(stage).stop(),
  (stage) => pause(stage.site, victimOf(stage), durationMs(stage.site)),

  (stage) => pauseAfterSending(stage.site, memberOf(stage), 'workers.heartbeat'),

  // A supervisor restarts a process at once, while the leader still takes its session for alive.
  (stage) => {
    const { site } = stage
    const machine = memberOf(stage)
    crash(site, machine)
    machine.start()
    if (site.random.chance(0.5))
      site.time.setTimer(site.random() * 0.3 * site.sessionTimeoutMs, () =>
        pauseAfterSending(site, machine, 'workers.join'),
      )
  },

  (stage) => {
    const { site, machines } = stage
    const [name, shape] = site.random.pick(Object.entries(partitionShapes))
    const members = {
      nodes: machines.map(({ id }) => id),
      voters: site.voterIds,
      leader: leaderOf(stage)?.id ?? 1,
    }
    partition(site, name, shape(members, site.random))
  },

  (stage) => isolate(stage, victimOf(stage)),

  ({ site }) => {
    const { network, random, healthyNetwork, sessionTimeoutMs } = site
    site.trace(0, 'fault', 'slow and lossy network')
    network.faults = messageFaults({
      ...healthyNetwork,
      lossRate: random.pick([0, 0.05]),
      stragglerRate: random.pick([0.03, 0.15]),
      stragglerDelayMs: random.pick([0.3, 1]) * sessionTimeoutMs,
    })
    site.time.setTimer(durationMs(site), () => (network.faults = healthyNetwork))
  },
]
