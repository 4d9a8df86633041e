import { errorCode, type Offset } from '@quorate/base'
import type { StoreNode } from '@quorate/store/internal'
import { check, Violation } from '../checks/violation.ts'
import type { ApplicationOptions, Host } from '../cluster/application.ts'
import type { Copies } from './copies.ts'
import { type ErasureModel, lineOf, noticeOf } from './erasure-model.ts'
import { nobody, type peopleParts, personCount, personTag } from './people.ts'
import { expectedErrors } from './stream-user.ts'

type Options = ApplicationOptions & { readonly erasures: ErasureModel; readonly copies: Copies }

/** A process that is paused during its search runs out of time. */
const expected = new Set([...expectedErrors, 'STORE_RESULT_PURGED', 'STORE_ERASURE_TOO_LARGE'])

/** Writes, reads and erases the events of people on one node, and purges and copies the store. */
export class ErasingUser {
  readonly #host: Host
  readonly #options: Options
  readonly #store: StoreNode<typeof peopleParts>
  #isPurging = false
  #isCopying = false

  constructor(host: Host, options: Options, store: StoreNode<typeof peopleParts>) {
    this.#host = host
    this.#options = options
    this.#store = store
  }

  /** What this node has left undone of a purge that it has seen begin. */
  get missing(): string | undefined {
    const { next, ready } = this.#store.replicated().purge ?? {}
    const isDone = ready?.done.includes(this.#store.members.view().directoryId) ?? true
    return next === undefined && isDone ? undefined : `node ${this.#host.node.id} has not finished a purge`
  }

  step(): void {
    const { random, monitor } = this.#options
    const steps = [
      this.#use(),
      this.#use(),
      ...(!this.#isPurging && random.chance(0.04) ? [this.#purge()] : []),
      ...(!this.#isCopying && random.chance(0.15)
        ? [this.#copy(), this.#forget(random.upTo(personCount))]
        : []),
    ]
    for (const step of steps)
      step.catch((error: unknown) => {
        const code = errorCode(error)
        if (code === 'STORE_PURGE_INCOMPLETE') monitor.reach.purgesIncomplete += 1
        else if (this.#host.isCurrent && !expected.has(code))
          monitor.report(
            new Violation('an erasure is exact', `node ${this.#host.node.id}: ${code}: ${String(error)}`, {
              cause: error,
            }),
          )
      })
  }

  async #use(): Promise<void> {
    const { random } = this.#options
    const { execute, historyStart } = this.#store
    if (historyStart === undefined) return
    const [id, person] = [random.upTo(1_000_000), random.upTo(personCount)]
    const people = [...new Set([person, random.upTo(personCount)])]
    const kind = random.pick(['confide', 'confide', 'owe', 'forget', 'read', 'read'] as const)
    if (kind === 'read') await this.#read(historyStart, random.pick([person, person, nobody, undefined]))
    else if (kind === 'forget') await this.#forget(person)
    else await execute[kind]({ id, people }, { metadata: { id } })
  }

  async #forget(person: number): Promise<void> {
    if (this.#store.historyStart === undefined) return
    await this.#store.execute.forget({ person }, { erase: { tags: [personTag(person)] } })
  }

  async #copy(): Promise<void> {
    const copy = this.#options.copies.take(`node ${this.#host.node.id}`, this.#store)
    this.#isCopying = true
    await copy.finally(() => (this.#isCopying = false))
  }

  async #read(after: Offset, person: number | undefined): Promise<void> {
    const { random, monitor, erasures } = this.#options
    const { offset: until } = this.#store
    const tags = person === undefined ? [] : [personTag(person)]
    const query = {
      tags,
      types: ['confided', 'owed'],
      after,
      until,
      erasures: true,
      backwards: random.chance(0.5),
    }
    const found = new Map<Offset, string>()
    for await (const { offset, type, data, metadata } of this.#store.events(query)) {
      monitor.check(() => check(!found.has(offset), 'an erasure is exact', () => `a read repeated ${offset}`))
      found.set(
        offset,
        type === '.erased'
          ? noticeOf(data.removed, data.masked)
          : lineOf(type, data.id, data.people, metadata.id),
      )
    }
    monitor.check(() => erasures.checkRead(`node ${this.#host.node.id}`, person, until, found))
    if (this.#store.replicated().purge?.ready?.keptFrom) monitor.reach.readsAfterPurge += 1
  }

  async #purge(): Promise<void> {
    this.#isPurging = true
    await this.#store.purge().finally(() => (this.#isPurging = false))
    this.#options.monitor.reach.purgesCompleted += 1
  }
}
