import type { NodeId } from '@quorate/raft'
import type { ConsumerInfo, StoreProblemCode } from '@quorate/store'
import { check } from '../checks/violation.ts'
import type { Stage } from '../cluster/application.ts'
import type { Behaviour, Shared, Worker } from './worker.ts'

/** Milliseconds between two looks at the problems. A problem appears and clears within one such interval after its bound. */
const lookMs = 4_000
/** The longest backoff of an event, that of a probe, and a takeover. */
const recoveryMs = 60_000 + 15_000 + 15_000

/** Writes tasks, watches the problems of every node, and repairs the consumer after a fault. Every check throws a `Violation`. */
export class Operator {
  readonly shared: Shared
  readonly stage: Stage
  readonly #workers: ReadonlyMap<NodeId, Worker>
  /** The codes that the current fault explains. */
  #explained: readonly StoreProblemCode[] = []
  /** The problems of the consumer that each node has listed during the current fault. */
  readonly #seen = new Set<`${NodeId} ${StoreProblemCode}`>()
  /** What the rows made a problem at the last look. */
  #lasting: readonly StoreProblemCode[] = []
  #fault = 'the start'
  #lastId = 0

  constructor(shared: Shared, stage: Stage, workers: ReadonlyMap<NodeId, Worker>) {
    this.shared = shared
    this.stage = stage
    this.#workers = workers
  }

  get running(): Worker[] {
    return [...this.#workers.values()].filter(({ host }) => host.isCurrent)
  }

  get holder(): Worker | undefined {
    return this.running.find(({ host }) => host.node.id === this.shared.model.state.row.nodeId)
  }

  /** The id of the next task. */
  get nextId(): number {
    return this.#lastId + 1
  }

  /** For messages. */
  get situation(): string {
    const { mode, options } = this.shared.plan
    return `${this.#fault}, with ${mode} and '${options.onFailure}'`
  }

  begin(fault: string, explained: readonly StoreProblemCode[], behaviour: Behaviour): void {
    this.stage.traceFault(0, fault)
    this.#fault = fault
    this.#explained = explained
    this.#seen.clear()
    this.shared.behaviour = behaviour
  }

  write(count: number): void {
    const worker = this.shared.random.pick(this.running)
    for (let left = count; left > 0; left -= 1) worker.write(++this.#lastId)
  }

  /** Writes a few tasks and looks at the problems, repeatedly, for `durationMs` or until `done` holds. @returns whether it held */
  async work(durationMs: number, done: () => boolean = () => false): Promise<boolean> {
    const { monitor, random } = this.shared
    for (const endMs = monitor.nowMs + durationMs; monitor.nowMs < endMs && !done();) {
      this.write(random.upTo(4))
      await this.wait(lookMs)
    }
    return done()
  }

  /** As {@link work}, without writes. */
  async wait(durationMs: number, done: () => boolean = () => false): Promise<boolean> {
    const { monitor } = this.shared
    for (const endMs = monitor.nowMs + durationMs; monitor.nowMs < endMs;) {
      if (await this.stage.run(lookMs, done)) return true
      await this.#look()
    }
    return done()
  }

  /** Checks that each of `workers` has listed `code` during the current fault. */
  expectProblem(code: StoreProblemCode, workers: readonly Worker[] = this.running): void {
    for (const { host } of workers)
      check(
        this.#seen.has(`${host.node.id} ${code}`),
        'stalled work is reported',
        () => `${this.situation}: node ${host.node.id} has not listed ${code}`,
      )
  }

  async list(): Promise<ConsumerInfo> {
    const [info] = await this.#ask(({ store }) => store.consumers.list())
    return info!
  }

  /** The handler works again. The consumer must handle all that is not parked by itself, unless it is paused. */
  async catchUp(): Promise<void> {
    const { model } = this.shared
    this.shared.behaviour = () => Promise.resolve('work')
    // A call that is running may still fail, and pause the consumer.
    await this.stage.run(1_000)
    if (model.state.row.isPausedByFailure === true) await this.#resume()
    await this.#expectDone(() => model.owed())
  }

  /** Replays the parked events. Every task must then have had its effect, and every problem must clear. */
  async end(): Promise<void> {
    const { model, plan, monitor } = this.shared
    monitor.reach.eventsParked += model.state.parked.length
    if (model.state.parked.length > 0) await this.#ask(({ store }) => store.consumers.replay(plan.name))
    await this.#expectDone(() => [...model.open.values()])
    await this.wait(lookMs)
    this.#explained = []
    await this.#look()
    const { pending, parked, lagMs } = await this.list()
    check(
      pending + parked.length === 0 && lagMs === 0,
      'a problem has a cause',
      () =>
        `after ${this.situation}: ${pending} events are pending, ${parked.length} are parked, and the lag is ${lagMs} ms`,
    )
  }

  async #resume(): Promise<void> {
    const { plan, monitor } = this.shared
    await this.wait(2 * lookMs)
    monitor.reach.pausesByFailure += 1
    await this.#ask(({ store }) => store.consumers.resume(plan.name))
  }

  async #expectDone(missing: () => readonly { readonly offset: number }[]): Promise<void> {
    // Let the writes in flight commit.
    await this.stage.run(200)
    for (let waitedMs = 0; waitedMs < recoveryMs && missing().length > 0; waitedMs += lookMs)
      await this.wait(lookMs)
    check(
      missing().length === 0,
      'a consumer loses no event',
      () =>
        `after ${this.situation}, ${missing().length} events have had no effect, from that at ${missing()[0]?.offset}`,
    )
  }

  async #look(): Promise<void> {
    const { model, monitor } = this.shared
    const lasting = model.state.problems.filter((code) => this.#lasting.includes(code))
    this.#lasting = model.state.problems
    const looks = this.running.map(async (worker) => {
      const { id } = worker.host.node
      const { problems, ready } = await worker.status()
      monitor.reach.problemsReported += problems.length
      for (const { code } of problems) this.#seen.add(`${id} ${code}`)
      const unfounded = problems.find(({ code }) => !this.#explained.includes(code))
      const unlisted = lasting.find((code) => problems.every((problem) => problem.code !== code))
      const isSettled = ready && worker.host.clock.now() - worker.startedMs > lookMs
      monitor.check(() => {
        check(
          unfounded === undefined,
          'a problem has a cause',
          () => `${this.situation}: node ${id} reports ${unfounded?.code}: ${unfounded?.message}`,
        )
        check(
          unlisted === undefined || !isSettled,
          'stalled work is reported',
          () => `${this.situation}: node ${id} does not list ${unlisted}`,
        )
      })
    })
    let isDone = false
    void Promise.all(looks).then(() => (isDone = true))
    // A process that dies meanwhile gives no status.
    await this.stage.run(1_500, () => isDone)
  }

  async #ask<Result>(call: (worker: Worker) => Promise<Result>): Promise<Result> {
    let outcome: PromiseSettledResult<Result> | undefined
    void Promise.allSettled([call(this.shared.random.pick(this.running))]).then(
      ([first]) => (outcome = first),
    )
    await this.stage.run(recoveryMs, () => outcome !== undefined)
    check(
      outcome?.status === 'fulfilled',
      'a healed majority makes progress',
      () =>
        `${this.situation}: a management call has failed: ${String((outcome as PromiseRejectedResult | undefined)?.reason)}`,
    )
    return outcome.value
  }
}
