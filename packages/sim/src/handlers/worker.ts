import { errorCode, sleep } from '@quorate/base'
import type { Consumer, Delivery, EventOf, StoreStatus } from '@quorate/store'
import { engineOf, type StoreNode } from '@quorate/store/internal'
import { check, Violation } from '../checks/violation.ts'
import type { ApplicationOptions, Host, Service } from '../cluster/application.ts'
import type { CommittedChanges } from '../store/committed-changes.ts'
import { indexPlaceOf } from '../store/index-disk.ts'
import { openOnHost } from '../store/open-on-host.ts'
import { peopleParts } from '../store/people.ts'
import { expectedErrors } from '../store/stream-user.ts'
import type { Plan } from './plan.ts'
import type { TaskModel } from './task-model.ts'

type Given = Extract<EventOf<typeof peopleParts>, { readonly type: 'confided' }>

/** One call of the handler. */
export interface Call {
  readonly host: Host
  readonly ids: readonly number[]
  /** Reading its `signal` changes what a late return means. */
  readonly delivery: Pick<Delivery<typeof peopleParts>, 'signal'>
}

/** What the handler does before its effect. With `'return'`, it returns without one. */
export type Behaviour = (call: Call) => Promise<'work' | 'return'>

/** What the processes of a run share. */
export interface Shared extends ApplicationOptions {
  readonly plan: Plan
  readonly model: TaskModel
  readonly committed: CommittedChanges
  readonly answered: Set<string>
  behaviour: Behaviour
}

const unlimited = { maxSteps: Infinity, maxBytes: Infinity, maxStateBytes: Infinity }
const limits = { maxPendingCommands: 2_000, maxBatchBytes: 65_536, maxResultBytes: 65_536, ...unlimited }

/** A process with a store, which competes for the consumer. */
export class Worker implements Service {
  readonly openWrites = 0
  readonly host: Host
  readonly store: StoreNode<typeof peopleParts>
  readonly startedMs: number
  /** Its consumer has ended at the limit of parked events. */
  hasEnded = false
  readonly #shared: Shared
  #consumer: Consumer | undefined

  constructor(host: Host, shared: Shared) {
    const { monitor, committed, random } = shared
    this.host = host
    this.startedMs = host.clock.now()
    this.#shared = shared
    this.store = openOnHost(host, {
      ...shared,
      engine: engineOf(peopleParts),
      limits,
      events: { indexPlace: indexPlaceOf(host, random, monitor.reach), wantsHistory: true },
      onCommitted: (batch) => monitor.check(() => committed.onCommitted(batch)),
    })
    this.consume()
  }

  /** The model follows the log, so a write may fail. */
  write(id: number): void {
    this.store.execute.confide({ id, people: [0] }).catch(this.#onError)
  }

  read(): void {
    this.store.barrier().catch(this.#onError)
  }

  status(): Promise<StoreStatus> {
    return this.store.status()
  }

  async leave(): Promise<void> {
    await this.#consumer?.close()
  }

  consume(): void {
    this.hasEnded = false
    this.#run().catch(this.#onError)
  }

  /** Reports any error but that of an outage of the store. */
  readonly #onError = (error: unknown): void => {
    if (!this.host.isCurrent || expectedErrors.has(errorCode(error))) return
    const what = `node ${this.host.node.id}: ${errorCode(error)}: ${String(error)}`
    this.#shared.monitor.report(new Violation('a consumer outlasts its handler', what, { cause: error }))
  }

  async #run(): Promise<void> {
    const { plan } = this.#shared
    while (this.store.historyStart !== 0) await sleep(this.host.clock, 200)
    const { concurrency } = plan
    const dueAt = this.#dueAt
    const own = {
      order: {},
      batch: { batch: 5 },
      key: { key: ({ data }: Given) => plan.keyOf(data.id), concurrency },
      dueAt: { dueAt, concurrency },
      'dueAt in batches': { dueAt, batch: 5 },
    }[plan.mode]
    const options = { ...plan.options, ...own }
    this.#consumer = await this.store.consume(plan.name, { types: ['confided'] }, this.#handle, options)
    const error = await this.#consumer.failed
    if (!plan.overflows || errorCode(error) !== 'STORE_CONSUMER_FAILED') throw error
    this.hasEnded = true
  }

  readonly #dueAt = ({ timeMs, data }: Given): number => timeMs + this.#shared.plan.delayOf(data.id)

  readonly #handle = async (
    given: Given | Given[],
    delivery: Delivery<typeof peopleParts>,
  ): Promise<void> => {
    const { host } = this
    const { plan, model, monitor } = this.#shared
    const events = [given].flat()
    const offsets = events.map(({ offset }) => offset)
    const dueMs = Math.max(...events.map(this.#dueAt))
    // All clocks of a run agree.
    const nowMs = host.clock.wallTime()
    monitor.trace(host.node.id, 'outcome', -1, -1, offsets[0], `call for ${offsets.join()}`)
    monitor.check(() =>
      check(
        nowMs >= dueMs,
        'no deadline comes early',
        () => `${offsets.join()}: called at ${nowMs}, due at ${dueMs}`,
      ),
    )
    const outcome = await this.#shared.behaviour({ host, ids: events.map(({ data }) => data.id), delivery })
    if (outcome === 'return' || !host.isCurrent) return
    if (plan.commits) await delivery.execute.work({ offsets, dueMs })
    else for (const offset of offsets) monitor.check(() => model.onEffect(offset))
  }
}
