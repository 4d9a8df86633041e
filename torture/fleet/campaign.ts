import { setTimeout as delay } from 'node:timers/promises'
import { eventually } from '@quorate/testkit'
import type { CampaignOptions } from '../campaign/options.ts'
import { seededRandom } from '../random.ts'
import { startEngine } from '../store/engines.ts'
import { handOverLimitMs, schedule, type Target } from './faults.ts'
import { type Member, Members, type Role } from './members.ts'
import { machineMs } from './protocol.ts'
import { Resource } from './resource.ts'

/** Options of {@link runCampaign}. */
export interface FleetCampaignOptions extends CampaignOptions {
  readonly sessionTimeoutMs: number
  readonly report: (line: string) => void
}

/** One fault, or the restart after one. */
interface Episode {
  readonly fault: string
  readonly target: Target
  /** The longest pause of any unit, until the fleet had settled. */
  readonly pauseMs: number
  readonly limitMs: number
}

/** The outcome of a campaign. */
export interface Result {
  readonly episodes: readonly Episode[]
  readonly resource: Pick<Resource, 'accepted' | 'refused' | 'starts' | 'overlaps'>
  readonly violations: readonly string[]
}

const unitsPerMember = 4
/** Milliseconds for which the owners must stay the same before the fleet counts as settled. */
const steadyMs = 500

/** Runs a fleet on processes, and injects one fault at a time, so that every pause has one cause. */
export async function runCampaign(options: FleetCampaignOptions): Promise<Result> {
  const { nodes, minutes, seed, directory, log, sessionTimeoutMs, report } = options
  const random = seededRandom(seed)
  await using engine = log === 'postgresql' ? await startEngine(log, directory) : undefined
  const roles: Role[] = [
    ...Array.from({ length: nodes }, () => 'voter' as const),
    ...(engine === undefined ? (['observer'] as const) : []),
    'client',
    'client',
  ]
  const units = Array.from({ length: roles.length * unitsPerMember }, (_, index) => `unit-${index}`)
  const resource = new Resource()
  const episodes: Episode[] = []
  const violations: string[] = []
  const fenced = new Set<Member>()
  await using members = await Members.make({
    roles,
    units,
    directory,
    sessionTimeoutMs,
    engine: engine?.address,
    onReport: (member, { writes, wasFenced }) => {
      for (const write of writes) resource.write(write)
      if (wasFenced) fenced.add(member)
    },
    onCrash: ({ name, program }) => violations.push(`CRASH: ${name}: ${program.exit?.said}`),
  })

  /** Whether every unit runs, spread evenly over the running processes, under one leader. */
  const isSettled = async (): Promise<boolean> => {
    const sinceMs = machineMs()
    await delay(steadyMs / 2)
    const before = resource.activeCalls(sinceMs)
    await delay(steadyMs / 2)
    const calls = resource.activeCalls(sinceMs + steadyMs / 2)
    const loads = members.all
      .filter(({ program }) => program.isThere)
      .map(({ name, program }) => calls.filter((call) => call.startsWith(`${name}/${program.pid}/`)).length)
    return (
      String(calls) === String(before) &&
      loads.reduce((sum, load) => sum + load, 0) === units.length &&
      Math.max(...loads) - Math.min(...loads) <= 1 &&
      members.all.filter(({ leads }) => leads).length === 1
    )
  }
  const settles = (): Promise<boolean> =>
    eventually('the fleet has settled', isSettled, { timeoutMs: 3 * sessionTimeoutMs + 30_000 }).then(
      () => true,
      () => false,
    )

  /** Runs `action`, waits until the fleet has settled, and judges the time in between. @returns whether it has settled */
  const judge = async (
    episode: Omit<Episode, 'pauseMs'>,
    victim: Member,
    mayBeFenced: readonly Member[],
    action: () => Promise<void>,
  ): Promise<boolean> => {
    const what = `${episode.fault} of ${victim.name} as ${episode.target} at ${Math.round(machineMs())}`
    await action()
    const hasSettled = await settles()
    const { ms, unit, from, to } = resource.takeLongestPause()
    const pauseMs = Math.round(ms)
    episodes.push({ ...episode, pauseMs })
    report(`${what}: the longest pause was ${pauseMs} ms`)
    if (!hasSettled) violations.push(`NOT SETTLED: ${what}`)
    if (ms >= episode.limitMs)
      violations.push(`LONG PAUSE: ${what}: ${unit} paused for ${pauseMs} ms between ${from} and ${to}`)
    for (const member of fenced)
      if (!mayBeFenced.includes(member)) violations.push(`FENCED: ${what}: ${member.name} stopped its work`)
    fenced.clear()
    return hasSettled
  }

  await Promise.all(members.all.map((member) => members.start(member)))
  if (!(await settles())) throw new Error('the fleet did not start')
  resource.takeLongestPause()
  fenced.clear()
  const endMs = machineMs() + minutes * 60_000
  for (const { fault, target } of schedule(roles, engine !== undefined, seededRandom(random.seed()))) {
    if (machineMs() >= endMs) break
    // Faults must meet every phase of the heartbeats.
    await delay(random.between(0, sessionTimeoutMs / 5))
    await eventually('a process leads', () => members.all.some(({ leads }) => leads))
    const leader = members.all.find(({ leads }) => leads)!
    const others = members.all.filter((member) => member.role === target && member !== leader)
    const victim = target === 'leader' ? leader : random.pick(others)
    const scene = { members, victim, leader, engine, random, sessionTimeoutMs }
    const episode = { fault: fault.name, target, limitMs: fault.limitMs(sessionTimeoutMs, target) }
    const mayBeFenced = { none: [], victim: [victim], all: members.all }[fault.fences]
    if (!(await judge(episode, victim, mayBeFenced, () => fault.inject(scene)))) break
    if (victim.program.isThere) continue
    const restart = { fault: 'restart', target: victim.role, limitMs: handOverLimitMs }
    if (!(await judge(restart, victim, [], () => members.start(victim)))) break
  }
  const overlaps = Array.from(resource.overlaps, (overlap) => `OVERLAP: ${overlap}`)
  return { episodes, resource, violations: [...overlaps, ...violations] }
}
