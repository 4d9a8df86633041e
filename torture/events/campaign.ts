import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freeAddress, type SeededRandom, seededRandom } from '@quorate/base/testing'
import { eventually, Process, until } from '@quorate/testkit'
import { type PostgresqlServer, startPostgresql } from '@quorate/testkit/postgresql'
import type { Pool } from 'pg'
import type { Outcome } from '../runner/campaign.ts'
import { accounts, load, ownRoot, type Place, poolOf } from './task.ts'
import { type Node, Writers } from './writers.ts'

const nodeFile = join(import.meta.dirname, 'node.ts')

/** Options of {@link runEvents}. */
export interface EventsOptions {
  /** An installed checkout of a release without permanent history. */
  readonly oldRoot: string
  readonly directory: string
  readonly seed: number
  readonly report: (line: string) => void
}

/** Takes one store through its whole life under writes and kills, and checks its events after each stage. */
export async function runEvents(options: EventsOptions): Promise<Outcome> {
  await using database = await startPostgresql()
  const campaign = new Campaign(options, database)
  try {
    return await campaign.run()
  } finally {
    await campaign.close()
  }
}

class Campaign {
  readonly #options: EventsOptions
  readonly #connection: PostgresqlServer['connection']
  readonly #pool: Pool
  readonly #random: SeededRandom
  readonly #nodes: readonly Node[]
  readonly #subscriber: Node
  readonly #writers: Writers
  readonly #violations: string[] = []
  readonly #kills = { nodes: 0, subscriber: 0 }
  #killing: Promise<void> | undefined
  #isOver = false

  constructor(options: EventsOptions, { connection }: PostgresqlServer) {
    const { directory, seed } = options
    this.#options = options
    this.#connection = connection
    this.#pool = poolOf(connection)
    this.#random = seededRandom(seed)
    this.#nodes = [1, 2, 3].map((id) => new Process(nodeFile, join(directory, `node-${id}`)))
    this.#subscriber = new Process(
      join(import.meta.dirname, 'subscriber.ts'),
      join(directory, 'subscriber'),
      { args: [JSON.stringify(connection)] },
    )
    this.#writers = new Writers(this.#nodes, this.#random)
  }

  async run(): Promise<Outcome> {
    const { directory } = this.#options
    await this.#pool.query('CREATE TABLE seen (n serial, "offset" int, id int)')
    const first = await this.#quorum('first')
    await this.#stage('upgrade and switch on', () => this.#upgrade(first))
    this.#subscriber.task = { root: ownRoot, place: first[0]! }
    this.#killing = this.#killSubscriber()
    await this.#stage('replace every disk', async () => {
      for (const [index, place] of first.entries()) await this.#replaceDisk(this.#nodes[index]!, place)
    })
    const shared = { connection: this.#connection, name: 'events' }
    const indexed = Array.from([1, 2, 3], (id) => ({ ...shared, indexPath: join(directory, `index-${id}`) }))
    await this.#stage('move to PostgreSQL', async () => {
      await this.#move(indexed[0]!, shared)
      await Promise.all(this.#nodes.map((node, index) => node.restart({ place: indexed[index]! })))
      await this.#assertRefusesOld(shared)
    })
    const backupFile = join(directory, 'backup')
    const backupOffset = await this.#nodes[1]!.call('backup', backupFile)
    const second = await this.#quorum('second')
    await this.#stage('move back', async () => {
      const [alone, ...others] = second as [(typeof second)[number], ...typeof second]
      await this.#move({ ...alone, peers: { 1: alone.peers[1]! } }, alone)
      await this.#nodes[0]!.restart({ place: { ...alone, start: 'join' } })
      for (const place of others) await this.#replaceDisk(this.#nodes[place.id - 1]!, place)
    })
    await this.#writers.stop()
    const events = await this.#check('the end')
    await this.#checkBackup(backupFile, events.slice(0, backupOffset))
    await this.#checkSubscriber(events)
    const figures = {
      events: events.length,
      'acknowledged writes': this.#writers.acknowledged.length,
      'events in the backup': backupOffset,
      'kills of nodes': this.#kills.nodes,
      'kills of the subscriber': this.#kills.subscriber,
    }
    return { figures, violations: [...this.#violations, ...this.#writers.violations] }
  }

  async close(): Promise<void> {
    this.#isOver = true
    await Promise.allSettled([this.#killing, this.#writers.stop()])
    await Promise.all([...this.#nodes, this.#subscriber].map((each) => each.kill()))
    await this.#pool.end()
  }

  async #quorum(name: string) {
    const peers: Record<number, string> = {
      1: await freeAddress(),
      2: await freeAddress(),
      3: await freeAddress(),
    }
    return [1, 2, 3].map((id) => ({ id, peers, path: join(this.#options.directory, `${name}-${id}`) }))
  }

  async #stage(name: string, run: () => Promise<void>): Promise<void> {
    await run()
    await this.#killSome()
    for (const node of this.#nodes) await node.call('snapshot')
    this.#options.report(`${name}: ${(await this.#check(name)).length} events on every node`)
  }

  async #upgrade(places: readonly Place[]): Promise<void> {
    const root = this.#options.oldRoot
    await Promise.all(this.#nodes.map((node, index) => node.restart({ root, place: places[index]! })))
    await this.#killSome()
    // Such a release cannot share a cluster with this one.
    await Promise.all(this.#nodes.map((node) => node.kill()))
    await Promise.all(
      this.#nodes.map((node) => node.restart({ root: ownRoot, wantsHistory: node === this.#nodes[0] })),
    )
    await eventually('the history is on', () => this.#nodes[1]!.call('read', []))
    this.#writers.hasKeys = true
    // From here on, no process has the option.
    await this.#nodes[0]!.restart({ wantsHistory: false })
    await this.#nodes[2]!.kill()
    await this.#assertRefusesOld(places[2]!)
    await this.#nodes[2]!.restart()
  }

  async #assertRefusesOld(place: Place): Promise<void> {
    const old: Node = new Process(nodeFile, join(this.#options.directory, 'old'))
    const run = async (): Promise<unknown> => {
      await old.restart({ root: this.#options.oldRoot, place })
      await old.call('barrier')
      return old.call('snapshot')
    }
    await run().then(
      () => this.#violations.push('the old release took a snapshot of a permanent history'),
      () => undefined,
    )
    await old.kill()
  }

  /** The node is killed once more while it catches up. */
  async #replaceDisk(node: Node, place: Place & { readonly path: string }): Promise<void> {
    await node.kill()
    await rm(place.path, { recursive: true, force: true })
    await node.restart({ place: { ...place, start: 'join' } })
    await sleep(this.#random.between(0, 300))
    await node.restart()
    this.#kills.nodes += 2
    await eventually('the node has joined', () => node.call('join').then(() => true))
    await this.#moreWrites()
    await node.call('snapshot')
  }

  async #move(to: Place, subscribed: Place): Promise<void> {
    await this.#nodes[0]!.call('move', to)
    this.#subscriber.task = { root: ownRoot, place: subscribed }
    await Promise.all(this.#nodes.map((node) => node.kill()))
  }

  async #killSome(count = 3): Promise<void> {
    for (let left = count; left > 0; left--) {
      await this.#moreWrites()
      await this.#random.pick(this.#nodes).restart()
      this.#kills.nodes += 1
    }
    await this.#moreWrites()
  }

  async #killSubscriber(): Promise<void> {
    while (!this.#isOver) {
      const wasOpen = this.#subscriber.isOpen
      await this.#subscriber.restart().catch((error: unknown) => this.#violations.push(String(error)))
      this.#kills.subscriber += Number(wasOpen)
      await sleep(this.#random.between(200, 2_000))
    }
  }

  #moreWrites(): Promise<void> {
    const count = this.#writers.acknowledged.length + 200
    return until(() => this.#writers.acknowledged.length >= count)
  }

  /** @returns the events of the last node */
  async #check(stage: string): Promise<readonly string[]> {
    const acknowledged = [...this.#writers.acknowledged]
    let events: readonly string[] = []
    for (const [index, node] of this.#nodes.entries()) {
      const [before, account] = [events, this.#random.upTo(accounts)]
      const stream = await node.call('read', [`account:${account}`])
      events = await node.call('read', [])
      const [all, ids] = [new Set(events), events.map((event) => Number(event.split(':')[1]))]
      const tagged = events.filter((_, at) => ids[at]! % accounts === account)
      const faults = {
        'lacks acknowledged events': !acknowledged.every((event) => all.has(event)),
        'has a gap': !events.every((event, at) => event.startsWith(`${at + 1}:`)),
        'has an event twice': new Set(ids).size < ids.length,
        'differs from the node before it': !before.every((event, at) => event === events[at]),
        'has a wrong stream': stream.length === 0 || !stream.every((event, at) => event === tagged[at]),
      }
      for (const [fault, isFound] of Object.entries(faults))
        if (isFound) this.#violations.push(`${stage}: node ${index + 1} ${fault}`)
    }
    return events
  }

  async #checkBackup(file: string, due: readonly string[]): Promise<void> {
    const { api, definition } = load(ownRoot)
    await using store = await api.restoreStore(definition, file, { path: `${file}-restored` })
    const events: string[] = []
    for await (const { offset, data } of store.events()) events.push(`${offset}:${data.id}`)
    if (events.join() !== due.join())
      this.#violations.push(`the backup has ${events.length} events of ${due.length}, or other ones`)
  }

  async #checkSubscriber(events: readonly string[]): Promise<void> {
    const query = `SELECT "offset" || ':' || id AS event FROM seen ORDER BY n`
    const seen = async (): Promise<string[]> =>
      (await this.#pool.query<{ event: string }>(query)).rows.map(({ event }) => event)
    await until(async () => (await seen()).at(-1) === events.at(-1), { maxPauseMs: 500 })
    this.#isOver = true
    await this.#killing
    if ((await seen()).join() !== events.join())
      this.#violations.push('the subscriber did not see each event once, in order')
  }
}
