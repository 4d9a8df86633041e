import { errorCode, sleep } from '@quorate/base'
import type { StoreNode } from '@quorate/store/internal'
import { Violation } from '../checks/violation.ts'
import type { ApplicationOptions, Host } from '../cluster/application.ts'
import { consumerName, type EntityModel } from './entity-model.ts'
import { dossier, type peopleParts, personCount } from './people.ts'
import { expectedErrors } from './stream-user.ts'

type Options = ApplicationOptions & { readonly entities: EntityModel }

const retryMs = 200

/** Calls commands that read entities on one node, and competes for the consumer of their events. */
export class EntityUser {
  readonly #host: Host
  readonly #options: Options
  readonly #store: StoreNode<typeof peopleParts>

  constructor(host: Host, options: Options, store: StoreNode<typeof peopleParts>) {
    this.#host = host
    this.#options = options
    this.#store = store
    this.#consume().catch((error: unknown) => this.#onError(error))
  }

  step(): void {
    if (this.#store.historyStart !== 0 || !this.#options.random.chance(0.6)) return
    this.#use().catch((error: unknown) => this.#onError(error))
  }

  async #use(): Promise<void> {
    const { random, monitor, entities } = this.#options
    const [id, person, from] = [random.upTo(1_000_000), random.upTo(personCount), this.#store.offset]
    const people = [...new Set([person, random.upTo(personCount)])]
    if (random.chance(0.7)) return this.#store.execute.tally({ id, people }, { metadata: { id } })
    const { state } = await this.#store.load(dossier, { person })
    monitor.check(() => entities.loaded(person, state, from, this.#store.offset))
  }

  async #consume(): Promise<void> {
    const { random, monitor, entities, fetchTimeoutMs } = this.#options
    const [{ clock }, leaseMs] = [this.#host, Math.max(100, 2 * fetchTimeoutMs)]
    while (this.#store.historyStart !== 0) await sleep(clock, retryMs)
    const by = ++entities.processes
    const consumer = await this.#store.consume(
      consumerName,
      { types: ['tallied'] },
      async ({ offset }, { execute }) => {
        if (entities.hasFaults && random.chance(0.05)) await sleep(clock, random.upTo(4 * leaseMs))
        if (entities.hasFaults && random.chance(0.02)) throw new Error('the handler has failed')
        await execute.echo({ of: offset, by }).catch((error: unknown) => {
          if (errorCode(error) === 'STORE_CONSUMER_FENCED') monitor.reach.handlersFenced += 1
          throw error
        })
      },
      { leaseMs, stallMs: leaseMs / 2, retries: Infinity, backoffMs: 5 },
    )
    throw await consumer.failed
  }

  #onError(error: unknown): void {
    const code = errorCode(error)
    if (!this.#host.isCurrent || code === 'STORE_RESULT_PURGED' || expectedErrors.has(code)) return
    const what = `node ${this.#host.node.id}: ${code}: ${String(error)}`
    this.#options.monitor.report(new Violation('an entity has every earlier event', what, { cause: error }))
  }
}
