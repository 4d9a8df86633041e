import type { SeededRandom } from '@quorate/base/testing'
import { type FaultName, faultActions } from '../faults/actions.ts'

/** The run profiles, weighted by repetition. The seed selects one. */
export const profiles = [
  'swarm',
  'swarm',
  'swarm',
  'swarm',
  'two-leaders',
  'crashes',
  'membership',
  'flapping',
  'leases',
  'disks',
  'joining',
] as const

/** The theme of a run. `sessions` is for applications with sessions, and `parted` for those that script their own faults. */
export type Profile = (typeof profiles)[number] | 'sessions' | 'parted'

/** The repair actions that every run has, so that it continues after a fault. */
const repairs: readonly FaultName[] = ['startAll', 'start', 'heal', 'heal']

/** The faults of each themed run. */
const themes: Readonly<Record<Exclude<Profile, 'swarm'>, readonly FaultName[]>> = {
  /** Two leaders at once, with different logs. */
  'two-leaders': [
    'figure8',
    'figure8',
    'figure8',
    'electRival',
    'transfer',
    'killLeader',
    'isolateLeader',
    'killAndStartLeader',
    'pauseBriefly',
    'pause',
    ...repairs,
  ],
  /** A node may crash right after sending a message, and must remember what it promised. */
  crashes: ['killAndStart', 'killAndStartLeader', 'killAll', 'resign', 'pauseBriefly', ...repairs],
  /** The voters change all the time. */
  membership: [
    'addVoter',
    'addVoter',
    'addVoter',
    'removeVoter',
    'removeVoter',
    'removeLeader',
    'changeCutOff',
    'changeCutOff',
    'replaceDisk',
    'formatVoter',
    'killAndStartLeader',
    'isolateLeader',
    'killLeader',
    'transfer',
    ...repairs,
  ],
  /** Only one link flaps. */
  flapping: [],
  /** No random faults. */
  parted: [],
  /** Leaders that serve lease reads, and rivals that replace them, with the maximum clock drift. */
  leases: [
    'electRival',
    'electRival',
    'electRival',
    'electRival',
    'transfer',
    'killAndStartLeader',
    'pause',
    'startAll',
    'heal',
  ],
  /** What disks do: they stall, fill up, lie, lose what they have, and are replaced. */
  disks: [
    'stallDisk',
    'stallDisk',
    'stallDisk',
    'slowDisk',
    'fillDisk',
    'misdirect',
    'damage',
    'damageSnapshot',
    'replaceDisk',
    'formatVoter',
    'snapshot',
    'killAndStart',
    'transfer',
    ...repairs,
  ],
  /** Disks that join late, in a quorum that some bootstrap voters do not know. */
  joining: [
    'joinHalfway',
    'joinHalfway',
    'joinHalfway',
    'joinHalfway',
    'replaceDisk',
    'formatVoter',
    'addVoter',
    'addVoter',
    'removeVoter',
    'killAndStartLeader',
    'transfer',
    ...repairs,
  ],
  /** Processes that come and go, stop for longer than others wait for them, and are cut off; leaders that change all the time. */
  sessions: [
    'pause',
    'pauseForLong',
    'pauseForLong',
    'pauseForLong',
    'cutOffForLong',
    'cutOffForLong',
    'cutOffForLong',
    'pauseBriefly',
    'killAndStart',
    'killAndStart',
    'killAndStartLeader',
    'killLeader',
    'isolateLeader',
    'partition',
    'transfer',
    'resign',
    'rollingRestart',
    'jumpClock',
    'startAll',
    ...repairs,
  ],
}

/** Only applications with sessions notice the long absences, and only a link with a capacity can be slow. */
const specialFaults: ReadonlySet<FaultName> = new Set([
  'pauseForLong',
  'cutOffForLong',
  'supplantLeader',
  'slowLink',
])

/**
 * The faults of a run, weighted by repetition. The swarm draws a random half of all faults, except the special ones.
 */
export function chooseFaults(profile: Profile, random: SeededRandom): readonly FaultName[] {
  if (profile !== 'swarm') return themes[profile]
  const all = (Object.keys(faultActions) as FaultName[]).filter((name) => !specialFaults.has(name))
  return [...all.filter(() => random.chance(0.5)), ...repairs]
}
