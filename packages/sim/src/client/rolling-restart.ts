import { errorCode, sleep } from '@quorate/base'
import { check } from '../checks/violation.ts'
import { ClientProcess } from './process.ts'
import { Quorum } from './quorum.ts'
import type { Site } from './site.ts'

/** A client tries a silent node for several timeouts. */
const recoveryMs = 45_000

/** The errors that a restart or the client's own close explains. */
const explained: ReadonlySet<string | undefined> = new Set([
  'STORE_CLOSED',
  'STORE_NO_LEADER',
  'STORE_OUTCOME_UNKNOWN',
  'STORE_UNREACHABLE',
])

/**
 * Runs a new store with a permanent history, and restarts each voter in an orderly way, and then perhaps all at once. Each voter is
 * the first peer of a client that reads and subscribes to events.
 *
 * The store of the other faults has no history: a restore or a move would put its index on a real disk, which is not deterministic.
 *
 * @throws Violation
 */
export async function checkRollingRestart(site: Site): Promise<void> {
  const { random, voterIds } = site
  const quorum = new Quorum(site, { hasHistory: true })
  let written = 0
  const write = async (): Promise<void> => {
    await site.finish('a write', quorum.leader.store.execute.note({ number: written + 1 }))
    written += 1
  }
  await quorum.heal()
  await site.run(10_000, () => quorum.voters.every(({ store }) => store!.historyStart !== undefined))
  await write()
  const readers = voterIds.map((_, at) => {
    const peerIds = [...voterIds.slice(at), ...voterIds.slice(0, at)]
    return new EventReader(site, new ClientProcess(site, 111 + at, peerIds), () => written)
  })
  const rounds = random.shuffled(quorum.voters).map((voter) => [voter])
  if (random.chance(0.5)) rounds.push([...quorum.voters])
  for (const victims of rounds) {
    await site.run(random.between(200, 1_000))
    await write()
    // Reads then wait for their confirmation, so that the close finds them pending.
    if (random.chance(0.7)) for (const { id } of victims) site.cut(id, voterIds)
    await site.run(random.between(0, 500))
    site.network.heal()
    await site.finish('closing', Promise.all(victims.map((victim) => victim.close())))
    site.reach.orderlyRestarts += victims.length
    await site.run(random.between(0, 1_000))
    await quorum.heal()
    await write()
    check(
      await site.run(recoveryMs, () => readers.every(({ isCurrent }) => isCurrent)),
      'a client recovers once the faults end',
      () => `client ${readers.find(({ isCurrent }) => !isCurrent)!.process.id} lacks event ${written}`,
    )
  }
  await site.finish('closing', Promise.all(readers.map(({ process }) => process.close())))
  await site.run(1_500)
}

/** A program that reads the events, subscribes to them and makes other calls, until its client is closed. */
class EventReader {
  readonly process: ClientProcess
  readonly #site: Site
  /** The number of the last acknowledged event. The first has number 1. */
  readonly #written: () => number
  #read = 0
  #delivered = 0

  constructor(site: Site, process: ClientProcess, written: () => number) {
    this.process = process
    this.#site = site
    this.#written = written
    const loops = [
      this.#subscribe(),
      this.#repeat(() => this.#readAll()),
      this.#repeat(() => process.client.consumers.list()),
      this.#repeat(() => process.client.read.count({})),
      this.#repeat(() => process.client.execute.count({})),
    ]
    for (const loop of loops) loop.catch((error: unknown) => site.fail(process.id, process.checked(error)))
  }

  get isCurrent(): boolean {
    return Math.min(this.#read, this.#delivered) >= this.#written()
  }

  async #repeat(call: () => Promise<unknown>): Promise<void> {
    const { process } = this
    while (!process.isClosed) {
      await call().catch((error: unknown) => {
        if (!explained.has(errorCode(process.checked(error)))) throw error
      })
      await sleep(process.ports.clock, this.#site.random.between(0, 300))
    }
  }

  async #readAll(): Promise<void> {
    const { id, client } = this.process
    const least = this.#written()
    const numbers: number[] = []
    for await (const { data } of client.events({ types: ['Noted'] })) numbers.push(data.number)
    this.#site.expect(
      numbers.length >= least && numbers.every((number, at) => number === at + 1),
      'every node has every event',
      () => `client ${id} has read the events [${numbers.join()}] of at least ${least}`,
    )
    this.#read = numbers.length
    this.#site.reach.clientReads += 1
  }

  async #subscribe(): Promise<void> {
    const { id, client } = this.process
    for await (const { data } of client.subscribe({ types: ['Noted'] })) {
      this.#site.expect(
        data.number === this.#delivered + 1,
        'a subscription delivers each event once',
        () => `client ${id} has received event ${data.number} after ${this.#delivered}`,
      )
      this.#delivered = data.number
      this.#site.reach.eventsDelivered += 1
    }
  }
}
