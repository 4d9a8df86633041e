import { setTimeout as delay } from 'node:timers/promises'
import { eventually } from '@quorate/testkit'
import type { Random } from '../random.ts'
import type { Engine } from '../store/engines.ts'
import type { Member, Members, Role } from './members.ts'

/** What a fault acts on. */
interface Scene {
  readonly members: Members
  readonly victim: Member
  readonly leader: Member
  readonly engine: Engine | undefined
  readonly random: Random
  readonly sessionTimeoutMs: number
}

/** One kind of fault. */
export interface Fault {
  readonly name: string
  /** A `voter` is one that does not lead. */
  readonly targets: readonly Target[]
  /** The members that may be fenced. */
  readonly fences: 'none' | 'victim' | 'all'
  /** The longest pause of a unit that is allowed. */
  limitMs(sessionTimeoutMs: number, target: Target): number
  /** Resolves when the fault is over. If the victim is down then, the campaign starts it once the others run its units. */
  inject(scene: Scene): Promise<void>
}

export type Target = Role | 'leader'

/** The longest pause of a unit whose owner hands it over. */
export const handOverLimitMs = 1_000
/** Milliseconds in which a silent leader is replaced: the default `commandTimeoutMs`. */
const electionMs = 4_000

const anyMember: readonly Target[] = ['leader', 'voter', 'observer', 'client']
const afterLoss = (sessionTimeoutMs: number): number => sessionTimeoutMs + 2_000
const afterSilence: Fault['limitMs'] = (sessionTimeoutMs, target) => {
  if (target === 'observer' || target === 'client') return afterLoss(sessionTimeoutMs)
  // The next owner may be a client that follows the silent node. It moves to another one at its second heartbeat.
  return afterLoss(sessionTimeoutMs) + 0.4 * sessionTimeoutMs + (target === 'leader' ? electionMs : 0)
}

/** Some faults end before the victim fences itself, some before its session ends, and some afterwards. */
function lasting({ random, sessionTimeoutMs }: Scene): Promise<void> {
  return delay((sessionTimeoutMs * random.between(30, 150)) / 100)
}

async function cut(scene: Scene, other?: Member): Promise<void> {
  const heal = scene.members.cut(scene.victim, other)
  await lasting(scene)
  heal()
}

const ofMembers: readonly Fault[] = [
  {
    name: 'graceful stop',
    targets: anyMember,
    fences: 'none',
    limitMs: () => handOverLimitMs,
    async inject({ victim: { program, name } }) {
      void program.kill('SIGTERM')
      await eventually(`${name} has stopped`, () => !program.isThere)
      if (program.exit?.code !== 0) throw new Error(`${name} did not stop cleanly: ${program.exit?.said}`)
    },
  },
  {
    name: 'kill',
    targets: anyMember,
    fences: 'none',
    limitMs: afterLoss,
    async inject({ members, victim, random }) {
      await victim.program.kill('SIGKILL')
      if (random.chance(50)) return
      // Its proxies accept connections from the start on. Until then the others are refused, as they are without a proxy.
      await delay(random.between(500, 3_000))
      // The new process has the id of a session that is still open.
      await members.start(victim)
    },
  },
  {
    name: 'pause',
    targets: anyMember,
    fences: 'victim',
    limitMs: afterSilence,
    async inject(scene) {
      await scene.victim.program.kill('SIGSTOP')
      await lasting(scene)
      await scene.victim.program.kill('SIGCONT')
    },
  },
  { name: 'cut of all links', targets: anyMember, fences: 'victim', limitMs: afterSilence, inject: cut },
  {
    name: 'cut of the link to the leader',
    targets: ['voter', 'observer', 'client'],
    fences: 'victim',
    limitMs: afterSilence,
    inject: (scene) => cut(scene, scene.leader),
  },
]

const transfer: Fault = {
  name: 'transfer of the leadership',
  targets: ['leader'],
  fences: 'none',
  limitMs: () => handOverLimitMs,
  async inject({ leader, sessionTimeoutMs }) {
    leader.program.send('transfer')
    await eventually(`${leader.name} has resigned`, () => !leader.leads)
    // A session that the new leader mistreats ends only now.
    await delay(sessionTimeoutMs)
  },
}

const databaseFailure: Fault = {
  name: 'failure of PostgreSQL',
  targets: ['leader'],
  // PostgreSQL's recovery has no bound.
  fences: 'all',
  limitMs: () => Infinity,
  async inject({ engine, random, sessionTimeoutMs }) {
    await engine!.fail(random)
    await delay(sessionTimeoutMs)
  },
}

/** Every fault at each of its targets once, in a random order, and then again. */
export function* schedule(
  roles: readonly Role[],
  hasEngine: boolean,
  random: Random,
): Generator<{ readonly fault: Fault; readonly target: Target }, never> {
  for (;;) {
    const round = [...ofMembers, hasEngine ? databaseFailure : transfer].flatMap((fault) =>
      fault.targets
        .filter((target) => target === 'leader' || roles.includes(target))
        .map((target) => ({ fault, target })),
    )
    while (round.length > 0) yield round.splice(random.between(0, round.length - 1), 1)[0]!
  }
}
