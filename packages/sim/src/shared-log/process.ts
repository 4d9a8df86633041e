import { errorCode, silentLogger, sleep } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import type { SeededRandom } from '@quorate/base/testing'
import { type RunningProjection, sharedOrdering } from '@quorate/store'
import { type Archiver, engineOf, StoreNode } from '@quorate/store/internal'
import type { Transport } from '@quorate/transport'
import { Violation } from '../checks/violation.ts'
import type { ForkedArchive } from '../fork/forked-archive.ts'
import { NodeClock } from '../machine/node-clock.ts'
import type { VirtualTime } from '../machine/virtual-time.ts'
import type { Reach } from '../reach.ts'
import { indexPlaceOf, tablePlaceOf } from '../store/index-disk.ts'
import { tagOf, textOf } from '../text.ts'
import type { Database, Link } from './database.ts'
import { countedIds, notes } from './notes.ts'

/** What the processes of one run share. */
export interface Site {
  readonly time: VirtualTime
  readonly random: SeededRandom
  readonly reach: Reach
  readonly database: Database
  /** Carries forwarded commands. Without it, no process has the option `listen`. */
  readonly network: Transport | undefined
  /** The ids of the notes that were acknowledged. */
  readonly acknowledged: Set<number>
  readonly violations: Violation[]
  lastId: number
  readonly archiverOf: (...process: Parameters<ForkedArchive['archiverOf']>) => Archiver | undefined
}

/** What outlives the processes of a machine. */
export interface Machine {
  readonly id: number
  readonly disk: object
  link: Link
  /** Whether the other processes can connect to it. */
  isReachable: boolean
}

/** After these, a caller tries again. */
const retriable: ReadonlySet<string | undefined> = new Set([
  'STORE_INDEX_FAILED',
  'STORE_INDEX_PENDING',
  'STORE_LOG_UNAVAILABLE',
  'STORE_NO_LEADER',
  'STORE_OUTCOME_UNKNOWN',
  'STORE_OVERLOADED',
  'STORE_PURGE_INCOMPLETE',
  'STORE_UPGRADE_PENDING',
])

const limits = {
  maxPendingCommands: 100,
  maxBatchBytes: 4_096,
  maxSteps: 100,
  maxBytes: 65_536,
  maxStateBytes: 65_536,
}

/** A store with default timeouts, with a writer, a subscriber, a projection and a consumer. */
export class Process {
  readonly machine: Machine
  readonly clock: NodeClock
  readonly store: StoreNode<typeof notes>
  state: 'opening' | 'open' | 'dead' = 'opening'
  /** The ids that the subscriber has received, by type. */
  readonly received = { counted: [] as number[], echoed: [] as number[] }
  /** The ids for which the consumer has called its handler in this process. */
  readonly handled = new Set<number>()
  view: Pick<RunningProjection<never>, 'offset'> | undefined
  readonly #site: Site

  constructor(machine: Machine, site: Site) {
    const { time, random, reach, database, network } = site
    this.machine = machine
    this.#site = site
    const clock = (this.clock = new NodeClock(time, {
      rate: random.between(0.98, 1.02),
      wallOffsetMs: 0,
      syncedOffsetMs: 0,
    }))
    const ports = { clock, random, logger: silentLogger }
    const listening = network && { listen: `node-${machine.id}`, transport: this.#through(network) }
    const log = database.connect(clock, () => machine.link)
    const host = { node: machine, clock }
    this.store = new StoreNode({
      ...ports,
      engine: engineOf(notes),
      ordering: sharedOrdering(log, { clock, random, snapshotIntervalBytes: 20_000, ...listening }),
      commandTimeoutMs: 4_000,
      limits,
      indexPlace: indexPlaceOf(host, random, reach),
      tablePlace: tablePlaceOf(host, random, reach),
      archiver: site.archiverOf(clock, () => this.store),
      wantsHistory: true,
      purgeAfterMs: 30_000,
    })
    // A real process would exit, and be started again.
    this.store.open().then(
      () => this.#run(),
      () => this.kill(),
    )
  }

  kill(): void {
    this.state = 'dead'
    this.clock.kill()
  }

  /** Writes one note, however many attempts that takes. */
  async write(): Promise<void> {
    const site = this.#site
    const input = { id: ++site.lastId, person: site.random.upTo(4) }
    await this.#persist(() => this.store.execute.note(input, { idempotencyKey: textOf(input.id, 255) }))
    site.acknowledged.add(input.id)
    site.reach.commandsAnswered += 1
  }

  async erase(): Promise<void> {
    const erase = { tags: [tagOf('person', this.#site.random.upTo(4))] }
    await this.#persist(() => this.store.execute.forget({}, { erase }))
  }

  async purge(): Promise<void> {
    await this.#persist(() => this.store.purge())
    this.#site.reach.purgesCompleted += 1
  }

  #run(): void {
    const { store } = this
    this.state = 'open'
    const fail = (error: Error): void => this.#fail(error)
    void store.failed.then(fail)
    void this.#persist(async () => {
      const view = (this.view = await store.project(countedIds))
      void view.failed.then(fail)
    })
    void this.#persist(async () => {
      const query = { types: ['counted'] } as const
      const consumer = await store.consume('echo', query, ({ data }, { execute }) => {
        this.handled.add(data.id)
        return execute.echo(data)
      })
      void consumer.failed.then(fail)
    })
    let after = 0
    void this.#persist(async () => {
      for await (const { offset, type, data } of store.subscribe({ types: ['counted', 'echoed'], after })) {
        this.received[type as 'counted' | 'echoed'].push(data.id)
        after = offset
      }
    })
  }

  async #persist(call: () => Promise<unknown>): Promise<void> {
    for (; ; await sleep(this.clock, 100)) {
      try {
        return void (await call())
      } catch (error) {
        if (errorCode(error) === 'STORE_RESULT_PURGED') return
        if (!retriable.has(errorCode(error))) return this.#fail(error)
      }
    }
  }

  #fail(error: unknown): void {
    const what = `node ${this.machine.id}: ${errorCode(error)}: ${String(error)}`
    if (this.state !== 'dead')
      this.#site.violations.push(
        new Violation('a node stops only after a disk failure', what, { cause: error }),
      )
  }

  /** Requests wait while this process is paused, and get no response while it is unreachable or once it is dead. */
  #through(network: Transport): Transport {
    const turn = (isLost = false): Promise<void> =>
      new Promise((resolve) => isLost || this.clock.setTimer(this.#site.random.between(0.1, 1), resolve))
    return {
      listen: (address, handler) =>
        network.listen(address, (...request) =>
          turn(!this.machine.isReachable).then(() => handler(...request)),
        ),
      connect: async (address) => {
        const connection = await network.connect(address)
        const request: typeof connection.request = (frame, options) =>
          raceSignal(
            connection.request(frame).then((response) => turn().then(() => response)),
            options?.signal as AbortSignal | undefined,
          )
        return { ...connection, request }
      },
    }
  }
}
