import { errorCode, sleep } from '@quorate/base'
import { moveStore } from '@quorate/store'
import { check } from '../checks/violation.ts'
import { DatabaseNode } from './database-node.ts'
import type { Stage } from './faults.ts'
import { ClientProcess } from './process.ts'
import { Voter } from './voter.ts'

type Node = Voter | DatabaseNode

/** A client tries a silent node for several timeouts. */
const recoveryMs = 45_000

/**
 * Moves the quorum's store to a shared log, and from there to a new quorum or another shared log. Each source keeps running.
 *
 * @throws Violation
 */
export async function checkBackendMoves(stage: Stage): Promise<void> {
  const { site, quorum } = stage
  const first = new DatabaseNode(site, 51)
  const second = site.random.chance(0.7)
    ? new Voter(site, 52, { founders: [52] })
    : new DatabaseNode(site, 52)
  await checkMove(stage, site.random.pick(quorum.voters), first)
  for (const voter of quorum.voters) voter.kill()
  await checkMove(stage, first, second)
  for (const node of [first, second]) node.kill()
}

/** A client with both addresses writes during the move, and while the target loses responses and restarts. */
async function checkMove({ site, outcomes }: Stage, source: Node, target: Node): Promise<void> {
  const { random, network, time } = site
  const process = new ClientProcess(site, 80 + target.id, random.shuffled([source.id, target.id]))
  let succeededMs = -1
  const write = async (): Promise<void> => {
    while (!process.isClosed) {
      const calledMs = time.nowMs
      if ((await outcomes.add(process, { user: 'mover' })) !== undefined) succeededMs = calledMs
      await sleep(process.ports.clock, random.between(0, 200))
    }
  }
  const untilServedBy = async (node: Node): Promise<void> => {
    await site.run(60_000, () => node.store !== undefined)
    const sinceMs = time.nowMs
    check(
      await site.run(recoveryMs, () => succeededMs > sinceMs),
      'a client recovers once the faults end',
      () => `no command of client ${process.id} succeeds at ${node.id}`,
    )
  }
  Promise.all([write(), write(), write()]).catch((error: unknown) => site.fail(process.id, error))
  await untilServedBy(source)
  site.trace(target.id, 'fault', 'move to another backend')
  target.start(0, (options) => moveStore(source.store!, options))
  await untilServedBy(target)
  const confirmed = await site.finish('a barrier', source.store!.barrier().catch(errorCode))
  check(
    confirmed === 'STORE_MOVED',
    'reads see what was acknowledged',
    () => `a barrier on the source of a move ends with ${confirmed}`,
  )
  for (let restarts = 0; restarts < 2; restarts++) {
    network.block(target.id, process.id)
    await site.run(random.between(0, 400))
    target.kill(random.chance(0.3))
    network.heal()
    await site.run(random.between(0, 1_500))
    target.start()
    await untilServedBy(target)
  }
  await site.finish('closing', process.close())
  await site.finish('a barrier', target.store!.barrier())
  outcomes.compare(target.store!.image)
  site.reach.backendsChanged += 1
}
