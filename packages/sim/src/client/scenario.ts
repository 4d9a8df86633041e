import { sleep } from '@quorate/base'
import type { NodeId } from '@quorate/raft'
import { check } from '../checks/violation.ts'
import type { ScenarioReport } from '../scenario/scenario.ts'
import { checkBackendMoves } from './backend-moves.ts'
import { readBesideLaggingNode } from './failing-reads.ts'
import { checkFailover } from './failover.ts'
import { clientFaults, type Stage } from './faults.ts'
import { Outcomes } from './outcomes.ts'
import { ClientProcess } from './process.ts'
import { Quorum } from './quorum.ts'
import { checkRollingRestart } from './rolling-restart.ts'
import { Site } from './site.ts'
import { User } from './user.ts'

const faults = [...clientFaults, readBesideLaggingNode]
const rounds = 4
const userCount = 3
/** A client leaves a silent node after 16 s, and may then wait for others. */
const recoveryMs = 45_000

/**
 * Runs real clients beside three voters, and checks what they are told. The store has one fault at a time.
 *
 * @throws Violation, where a rule is broken
 */
export async function runClients(seed: number, print?: (line: string) => void): Promise<ScenarioReport> {
  const site = new Site(seed, print)
  const { random } = site
  const quorum = new Quorum(site)
  const outcomes = new Outcomes(site)
  const users: User[] = []
  const stage = { site, quorum, outcomes, users }
  await quorum.heal()
  await checkFailover(site, quorum)
  const forbidden = { id: outcomes.newId(), user: 'nobody', revokes: true }
  await site.finish('a write', quorum.leader.store.execute.add(forbidden))
  for (let count = 0; count < 20; count++) await raiseFloor(stage)
  const stopVisits = visit(stage)
  for (const [round, fault] of random.shuffled(faults).slice(0, rounds).entries()) {
    while (users.length < userCount)
      users.push(
        new User(site, outcomes, new ClientProcess(site, 201 + 10 * round + users.length, peersOf(site))),
      )
    await site.run(random.between(0, 1_000))
    await fault(stage)
    await quorum.heal(random.pick([0, 50]))
    await checkRecovery(stage)
    // Each client is closed in the middle of its calls.
    for (const user of users.splice(random.upTo(userCount + 1))) void user.process.close()
  }
  stopVisits()
  await checkIdle(stage)
  await checkBackendMoves(stage)
  await checkRollingRestart(site)
  return site.report(seed)
}

function peersOf({ random, voterIds }: Site): NodeId[] {
  return random.shuffled(voterIds).slice(random.upTo(voterIds.length))
}

/** Writes until every voter has stored that the present entries are committed. @returns the last entry */
async function raiseFloor({ site, quorum, outcomes }: Stage): Promise<number> {
  const { store } = quorum.leader
  const { size } = store.image.entries
  const write = async (): Promise<number> => {
    const id = await store.execute.add({ id: outcomes.newId(), user: 'operator' })
    await Promise.all(quorum.voters.map((voter) => voter.store!.barrier()))
    return id
  }
  // A node stores its high watermark with its next append, and may apply that append before it is durable.
  const last = await site.finish('a write', write().then(write))
  await site.run(10)
  outcomes.floor = size
  return last
}

/** Starts a new client every now and then, as a CLI is. Some are closed during their call. @returns a function that ends this */
function visit({ site, outcomes }: Stage): () => void {
  const { random, time } = site
  let visits = 0
  const run = async (process: ClientProcess): Promise<void> => {
    const call = random.chance(0.8) ? outcomes.read(process) : outcomes.add(process, { user: 'visitor' })
    await (random.chance(0.2) ? sleep(process.ports.clock, random() * random() * 1_000) : call)
    await process.close()
  }
  const next = (): void => {
    // The network has room for ids below 1,000, and no visit lasts for 600 others.
    const process = new ClientProcess(site, 301 + (visits++ % 600), peersOf(site))
    run(process).catch((error: unknown) => site.fail(process.id, error))
    cancel = time.setTimer(random.between(0, 600), next)
  }
  let cancel = time.setTimer(0, next)
  return () => cancel()
}

async function checkRecovery(stage: Stage): Promise<void> {
  const { site, quorum, outcomes, users } = stage
  const sinceMs = site.time.nowMs
  const entry = await raiseFloor(stage)
  const missing = (): string | undefined =>
    users
      .filter(({ process }) => process.peerIds.some((id) => site.voterIds.includes(id)))
      .map((user) => user.missing(sinceMs, entry))
      .find((what) => what !== undefined)
  for (; missing() !== undefined; await site.run(200))
    check(site.time.nowMs < sinceMs + recoveryMs, 'a client recovers once the faults end', () => missing()!)
  outcomes.compare(quorum.leader.store.image)
  site.reach.recoveriesChecked += 1
}

/** Without a quorum, a client whose call has failed must stop searching. */
async function checkIdle({ site, quorum, outcomes, users }: Stage): Promise<void> {
  const { leader, voters } = quorum
  for (const { process } of users) void process.close()
  await site.run(1_000)
  for (const voter of voters) if (voter !== leader) voter.kill(site.random.chance(0.5))
  const idle = new ClientProcess(site, 299, peersOf(site))
  await site.finish('a command', outcomes.add(idle, { user: 'visitor' }))
  await site.run(8_000)
  const { sent } = idle
  await site.run(5_000)
  check(
    idle.sent === sent,
    'an idle client stops searching',
    () => `it has sent ${idle.sent - sent} requests`,
  )
  await site.finish('closing', idle.close())
  await quorum.heal()
  await site.finish('a barrier', quorum.leader.store.barrier())
  outcomes.compare(quorum.leader.store.image)
  await site.run(1_500)
}
