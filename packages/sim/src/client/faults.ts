import { errorCode } from '@quorate/base'
import { backupStore, moveStore, restoreStore } from '@quorate/store'
import { journal } from './definition.ts'
import { restartEarly } from './early-restart.ts'
import type { Outcomes } from './outcomes.ts'
import type { Quorum } from './quorum.ts'
import type { Site } from './site.ts'
import type { User } from './user.ts'
import { Voter } from './voter.ts'

/** What a fault acts on. The quorum is healthy when the fault begins, and the scenario heals it afterwards. */
export interface Stage {
  readonly site: Site
  readonly quorum: Quorum
  readonly outcomes: Outcomes
  readonly users: readonly User[]
}

function slowMs({ random }: Site): number {
  return random.pick([20, 100, 200])
}

function victimOf({ site, quorum }: Stage): Voter {
  return site.random.chance(0.4) ? quorum.leader : site.random.pick(quorum.voters)
}

/** After a snapshot, a restart loads it, and a new disk may get it from the leader. */
async function maybeSnapshot({ site, quorum }: Stage): Promise<void> {
  if (site.random.chance(0.5))
    await site.finish('a snapshot', Promise.all(quorum.voters.map(({ store }) => store!.snapshot())))
}

async function restart(stage: Stage): Promise<void> {
  const { site, quorum } = stage
  const { random } = site
  await maybeSnapshot(stage)
  const victims = random.chance(0.3) ? quorum.voters : [victimOf(stage)]
  site.reach.slowRestarts += victims.length
  for (const victim of victims) victim.kill(random.chance(0.3))
  for (const victim of random.shuffled(victims)) {
    await site.run(random.between(0, 1_500))
    victim.start(slowMs(site))
  }
}

async function replaceDisk(stage: Stage): Promise<void> {
  const { site, quorum } = stage
  await maybeSnapshot(stage)
  const next = quorum.replace(victimOf(stage))
  site.reach.disksReplaced += 1
  if (site.random.chance(0.5)) site.cut(next.id, site.voterIds)
  next.start(slowMs(site))
  await site.run(site.random.between(0, 6_000))
}

async function isolate(stage: Stage): Promise<void> {
  const { site } = stage
  const { id } = victimOf(stage)
  site.reach.partitions += 1
  site.trace(id, 'fault', 'isolated from the voters')
  site.cut(id, site.voterIds)
  await site.run(site.random.between(1_000, 8_000))
  // Its clients then need another node, and those of another node may come to it.
  if (site.random.chance(0.5)) site.network.reset(site.random.pick(site.voterIds))
  await site.run(1_000)
}

/** A node with a new id takes the place of `old`, which the first voter then removes. */
export async function replaceVoter(stage: Stage, old = victimOf(stage)): Promise<void> {
  const { site, quorum } = stage
  const { id } = old
  const newId = Math.max(...site.voterIds) + 1
  if (old === quorum.leader) await site.finish('a transfer', quorum.leader.store.members.transferLeadership())
  quorum.replace(old, {}, newId)
  await quorum.heal(slowMs(site))
  const { members } = quorum.voters[0]!.store!
  // The connection to the leader may be from before a crash of its machine, which the first request finds out.
  const removal = members.remove(id).catch(async (error: unknown) => {
    if (errorCode(error) !== 'STORE_OUTCOME_UNKNOWN') throw error
    if ((await members.list()).some((member) => member.id === id && member.isVoter)) await members.remove(id)
  })
  await site.finish('a removal', removal)
  old.kill(true)
  site.reach.votersRetired += 1
}

/** The requests of the clients arrive, so their commands commit. */
async function loseResponses({ site, users }: Stage): Promise<void> {
  const { random, network } = site
  for (let round = 0; round < 4; round++) {
    site.trace(0, 'fault', 'responses are lost')
    for (const { process } of users) for (const id of site.voterIds) network.block(id, process.id)
    await site.run(random.between(100, 450))
    network.heal()
    await site.run(1_000)
  }
}

async function restore(stage: Stage): Promise<void> {
  const { site, quorum, outcomes } = stage
  const pieces: Uint8Array[] = []
  const stream = new WritableStream<Uint8Array>({ write: (piece) => void pieces.push(piece) })
  await site.finish('a backup', backupStore(quorum.leader.store, stream))
  await site.run(site.random.between(0, 2_000))
  const { id } = site.random.pick(quorum.voters)
  site.trace(id, 'fault', 'restore')
  for (const voter of quorum.voters) quorum.replace(voter, voter.id === id ? { founders: [id] } : {})
  await site.run(100)
  outcomes.onRestore()
  const founder = quorum.voters.find((voter) => voter.id === id)!
  founder.start(slowMs(site), (options) => restoreStore(journal, ReadableStream.from(pieces), options))
  await site.run(60_000, () => founder.store !== undefined)
  site.reach.backupsRestored += 1
}

/** The target takes the address of a follower. The source keeps running for a while. */
async function move({ site, quorum }: Stage): Promise<void> {
  const { leader, voters } = quorum
  const follower = site.random.pick(voters.filter((voter) => voter !== leader))
  const target = quorum.replace(follower, { founders: [follower.id] })
  site.trace(target.id, 'fault', 'move')
  site.cut(target.id, site.voterIds)
  target.start(slowMs(site), (options) => moveStore(leader.store, options))
  await site.run(60_000, () => target.store !== undefined)
  await site.run(site.random.between(0, 4_000))
  for (const voter of voters) if (voter !== follower) quorum.replace(voter)
  site.reach.storesMoved += 1
}

/** An empty store of another cluster takes the address of a voter. A client that read from it would miss entries. */
async function runOtherStore(stage: Stage): Promise<void> {
  const { site } = stage
  const victim = victimOf(stage)
  const other = new Voter(site, victim.id, { founders: [victim.id], clusterId: 'other' })
  site.trace(victim.id, 'fault', 'another store')
  victim.kill()
  other.start()
  await site.run(site.random.between(2_000, 8_000))
  site.expect(
    (other.store?.image.entries.size ?? 0) === 0,
    'a client stays in its cluster',
    () => `the store of another cluster at ${victim.id} has entries`,
  )
  other.kill()
  site.reach.otherStoresRun += 1
}

/** Some occur twice, so that they are chosen more often. */
export const clientFaults: readonly ((stage: Stage) => Promise<void>)[] = [
  restart,
  restart,
  replaceDisk,
  restartEarly,
  isolate,
  replaceVoter,
  loseResponses,
  restore,
  move,
  runOtherStore,
]
