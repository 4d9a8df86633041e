import type { Clock } from '@quorate/base'
import type { Filter, Query } from '../protocol/history/query.ts'
import { type TypeId, unknownTag } from '../state-machine/events/taggers.ts'

/** The waiters that have one filter in common. An event is compared with it once, however many they are. */
interface Group {
  readonly name: string
  readonly filter: Filter
  readonly waiting: Set<() => void>
  /** Every matching event has one of these terms. */
  readonly terms: readonly string[]
}

const anyEvent = ''
const tagTerm = (tag: string): string => `t${tag}`
const typeTerm = (typeId: TypeId): string => `y${typeId}`

/** Tasks that wait for an event that matches their query. An event costs a lookup for each of its terms, and nothing for other waiters. */
export class MatchWaiters {
  readonly #groups = new Map<string, Group>()
  readonly #byTerm = new Map<string, Set<Group>>()

  get isEmpty(): boolean {
    return this.#groups.size === 0
  }

  /** Resolves at a matching event, at {@link wakeAll}, when its timer fires, or when `signal` aborts. */
  wait(
    query: Query,
    timeoutMs: number,
    timers: Pick<Clock, 'setTimer'>,
    signal?: AbortSignal,
  ): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        for (const group of groups)
          if (group.waiting.delete(end) && group.waiting.size === 0) this.#drop(group)
        cancel()
        signal?.removeEventListener('abort', end)
        resolve()
      }
      const groups = query.map((filter) => this.#groupOf(filter))
      for (const { waiting } of groups) waiting.add(end)
      const cancel = timers.setTimer(timeoutMs, end)
      signal?.addEventListener('abort', end)
      if (signal?.aborted) end()
    })
  }

  /**
   * Wakes those that an event matches.
   *
   * @param typeIds - its record id, and those that are linked with it
   */
  wake(typeIds: readonly TypeId[], tags: readonly string[]): void {
    const hasEveryTag = tags[0] === unknownTag
    const wakeAmong = (groups: Iterable<Group> = []): void => {
      for (const { filter, waiting } of groups) {
        if (filter.typeIds.length > 0 && !filter.typeIds.some((id) => typeIds.includes(id))) continue
        if (hasEveryTag || filter.tags.every((tag) => tags.includes(tag))) for (const end of waiting) end()
      }
    }
    if (hasEveryTag) return wakeAmong(this.#groups.values())
    wakeAmong(this.#byTerm.get(anyEvent))
    for (const typeId of typeIds) wakeAmong(this.#byTerm.get(typeTerm(typeId)))
    for (const tag of tags) wakeAmong(this.#byTerm.get(tagTerm(tag)))
  }

  wakeAll(): void {
    for (const { waiting } of this.#groups.values()) for (const end of waiting) end()
  }

  #groupOf(filter: Filter): Group {
    const name = JSON.stringify([filter.tags, filter.typeIds])
    const known = this.#groups.get(name)
    if (known !== undefined) return known
    const group = { name, filter, waiting: new Set<() => void>(), terms: this.#termsOf(filter) }
    this.#groups.set(name, group)
    for (const term of group.terms) this.#byTerm.getOrInsertComputed(term, () => new Set()).add(group)
    return group
  }

  /** The tag under which the fewest are listed, so that a tag which many filters share, such as a tenant's, stays cheap. */
  #termsOf({ tags, typeIds }: Filter): string[] {
    if (tags.length === 0) return typeIds.length === 0 ? [anyEvent] : typeIds.map(typeTerm)
    const listed = (term: string): number => this.#byTerm.get(term)?.size ?? 0
    return [tags.map(tagTerm).reduce((best, term) => (listed(term) < listed(best) ? term : best))]
  }

  #drop(group: Group): void {
    this.#groups.delete(group.name)
    for (const term of group.terms) {
      const groups = this.#byTerm.get(term)
      if (groups?.delete(group) === true && groups.size === 0) this.#byTerm.delete(term)
    }
  }
}
