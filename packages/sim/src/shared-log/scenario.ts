import { seededRandom } from '@quorate/base/testing'
import type { StoreStatus } from '@quorate/store'
import { check } from '../checks/violation.ts'
import { loopback } from '../machine/loopback.ts'
import { VirtualTime } from '../machine/virtual-time.ts'
import { noReach } from '../reach.ts'
import type { ScenarioReport } from '../scenario/scenario.ts'
import { mix } from '../trace.ts'
import { DatabaseCopy } from './database-copy.ts'
import { Database } from './database.ts'
import { expectProgress } from './expect-progress.ts'
import { Process, type Site } from './process.ts'

const faults = ['down', 'paused', 'unreachable', 'lossy', 'slow', 'deaf', 'mute', 'cut'] as const
type Fault = (typeof faults)[number]

/** Milliseconds in which a healthy process commits a command, and in which its readers and a purge finish. */
const boundMs = { command: 10_000, catchUp: 60_000 }

/**
 * Runs stores on a shared log, with `listen` if `seed` is even. First any process may fail. Then at least one is repaired and must make
 * progress, while all others keep a fault for good. In most seeds, a copy of the database runs beside them.
 *
 * @throws Violation, where a rule is broken
 */
export async function runOnSharedLog(seed: number, print?: (line: string) => void): Promise<ScenarioReport> {
  const run = new Run(seed, print)
  await run.injectFaults()
  await run.recover()
  await run.makeProgress()
  await run.checkSignals()
  await run.copy?.check()
  return run.report
}

class Run {
  readonly copy: DatabaseCopy | undefined
  readonly #seed: number
  readonly #print: ((line: string) => void) | undefined
  readonly #site: Site
  readonly #processes: Process[]
  /** The fault of each process, by its index. */
  readonly #faults: (Fault | undefined)[] = []
  /** Processes whose writer waits for an outcome. */
  readonly #writing = new Set<Process>()
  #events = 0
  #hash = 0

  constructor(seed: number, print: ((line: string) => void) | undefined) {
    this.#seed = seed
    this.#print = print
    const [time, random] = [new VirtualTime(), seededRandom(seed)]
    const database = new Database(time, random)
    const network = seed % 2 === 0 ? loopback() : undefined
    this.#site = {
      time,
      random,
      reach: noReach(),
      database,
      network,
      acknowledged: new Set(),
      violations: [],
      lastId: 0,
      archiverOf: (clock, node) => this.copy?.archive.archiverOf(clock, node),
    }
    // Without `listen`, the two share only the bucket, so fewer of those seeds pay for a copy.
    this.copy = network !== undefined || seed % 8 === 1 ? new DatabaseCopy(seed, this.#site) : undefined
    this.#processes = Array.from(
      { length: 2 + random.upTo(3) },
      (_, index) => new Process({ id: index + 1, disk: {}, link: 'healthy', isReachable: true }, this.#site),
    )
  }

  get report(): ScenarioReport {
    const { time, reach } = this.#site
    const sizes = {
      voters: this.#processes.length,
      observers: 0,
      virtualMs: time.nowMs,
      events: this.#events,
    }
    return { seed: this.#seed, profile: 'shared-log', ...sizes, traceHash: this.#hash.toString(16), reach }
  }

  get #healthy(): Process[] {
    return this.#processes.filter((_, index) => this.#faults[index] === undefined)
  }

  async injectFaults(): Promise<void> {
    const { random } = this.#site
    for (let step = 0; step < 60; step++) {
      const index = random.upTo(this.#processes.length)
      if (random.chance(0.4)) this.#set(index, random.chance(0.5) ? random.pick(faults) : undefined)
      const process = random.pick(this.#processes)
      if (process.state === 'open' && random.chance(0.1))
        process.clock.enter(() => void (random.chance(0.7) ? process.erase() : process.purge()))
      await this.#work(random.between(0, 1_500))
    }
  }

  async recover(): Promise<void> {
    const { random, reach } = this.#site
    this.copy?.archive.heal()
    const survivor = random.upTo(this.#processes.length)
    for (const index of this.#processes.keys()) {
      let fault = index === survivor || random.chance(0.4) ? undefined : random.pick(faults)
      // Two would take turns as the leader, and each turn restarts the others' wait to take over. See docs/known-issues.md.
      if (fault === 'unreachable' && this.#faults.slice(0, index).includes(fault)) fault = undefined
      this.#set(index, fault)
      reach.lastingFaults += Number(fault !== undefined)
    }
    await this.#expect(boundMs.catchUp, () => {
      const closed = this.#healthy.find(({ state }) => state !== 'open')
      return closed && `node ${closed.machine.id} does not open`
    })
    this.copy?.archive.settle()
    // Calls from before may still wait for their timeouts.
    await this.#work(boundMs.command)
  }

  async makeProgress(): Promise<void> {
    const { random, acknowledged } = this.#site
    for (const process of this.#healthy)
      await this.#finish(boundMs.command, process.write(), `node ${process.machine.id} commits no command`)
    const eraser = random.pick(this.#healthy)
    await this.#finish(
      boundMs.catchUp,
      eraser.erase().then(() => eraser.purge()),
      'a purge does not finish',
    )
    const [due, { offset }] = [[...acknowledged], eraser.store]
    // A holder that can renew its lease keeps the consumer, and then delivers at the pace of its own link.
    const impaired = this.#processes.filter(({ machine: { link } }) => link === 'lossy' || link === 'slow')
    const impairedSteps = (): number =>
      due.filter((id) => impaired.some(({ handled }) => handled.has(id))).length
    for (const process of this.#healthy) {
      const { machine, received, store } = process
      const missing = (): string | undefined => {
        const echoed = new Set(received.echoed)
        const id = due.find((each) => !echoed.has(each))
        if (id !== undefined) return `node ${machine.id} has no echo of note ${id}`
        if ((process.view?.offset ?? -1) < offset) return `the projection of node ${machine.id} is behind`
        return store.replicated().history?.generations?.next && `node ${machine.id} has an open rewrite`
      }
      await this.#expect(boundMs.catchUp, missing, impairedSteps)
      const { counted, echoed } = received
      check(
        new Set(counted).size === counted.length,
        'an idempotency key executes once',
        () => `on node ${machine.id}`,
      )
      check(
        echoed.every((id, at) => id === counted[at]),
        'a consumer commits each event once',
        () => `on node ${machine.id}`,
      )
    }
  }

  async checkSignals(): Promise<void> {
    const { reach } = this.#site
    await this.#work(50_000)
    for (const [index, { state, store, machine }] of this.#processes.entries()) {
      const fault = this.#faults[index]
      if (state !== 'open' || fault === 'paused') continue
      let status: StoreStatus | undefined
      await this.#finish(
        1_500,
        store.status().then((known) => (status = known)),
        `node ${machine.id} gives no status`,
      )
      const { ready, problems } = status!
      const what = (): string =>
        `node ${machine.id} is ${fault ?? 'healthy'}; ready: ${ready}; ${JSON.stringify(problems)}`
      reach.problemsReported += problems.length
      if (fault === 'cut' || fault === 'mute')
        check(!ready && problems.length > 0, 'stalled work is reported', what)
      if (fault === undefined) check(ready && problems.length === 0, 'a problem has a cause', what)
    }
    reach.signalsChecked += 1
    reach.healthyClusters += Number(this.#healthy.length === this.#processes.length)
  }

  #set(index: number, fault: Fault | undefined): void {
    const process = this.#processes[index]!
    const { machine, clock } = process
    this.#print?.(
      `${this.#site.time.nowMs.toFixed(0).padStart(12)}  node ${machine.id} is ${fault ?? 'healthy'}`,
    )
    this.#faults[index] = fault
    machine.isReachable = fault !== 'unreachable'
    machine.link =
      fault === undefined || fault === 'down' || fault === 'paused' || fault === 'unreachable'
        ? 'healthy'
        : fault
    if (fault === 'down') process.kill()
    else if (fault === 'paused') clock.stop()
    else clock.resume()
  }

  /** Every process that runs writes, also one with a fault. One that has ended by itself is started again. */
  async #work(forMs: number): Promise<void> {
    const { time, random, violations } = this.#site
    for (const endMs = time.nowMs + forMs; time.nowMs < endMs;) {
      for (const [index, process] of this.#processes.entries()) {
        if (process.state === 'dead' && this.#faults[index] !== 'down' && this.#faults[index] !== 'paused')
          this.#processes[index] = new Process(process.machine, this.#site)
        if (process.state !== 'open' || this.#writing.has(process) || !random.chance(0.2)) continue
        this.#writing.add(process)
        process.clock.enter(() => void process.write().then(() => this.#writing.delete(process)))
      }
      await time.run(250, () => {
        this.#events += 1
        this.#hash = mix(this.#hash, time.nowMs * 1_000)
        if (violations[0] !== undefined) throw violations[0]
      })
    }
  }

  #expect(limitMs: number, missing: () => string | undefined, impairedSteps?: () => number): Promise<void> {
    return expectProgress((forMs) => this.#work(forMs), { limitMs, missing, impairedSteps })
  }

  #finish(limitMs: number, work: Promise<unknown>, what: string): Promise<void> {
    let missing: string | undefined = what
    void work.then(() => (missing = undefined))
    return this.#expect(limitMs, () => missing)
  }
}
