/** Lists for the state of idle replicas, where each array of their own would cost at least 32 bytes. */

export const none: readonly never[] = Object.freeze([])

export function orNone<Item>(list: readonly Item[]): readonly Item[] {
  return list.length === 0 ? none : list
}

/** Appends in place to a list that the caller owns, or replaces {@link none}. */
export function pushed<Item>(list: readonly Item[], item: Item): readonly Item[] {
  if (list === none) return [item]
  ;(list as Item[]).push(item)
  return list
}

const maxSharedLists = 4_096

/** Gives equal lists one frozen copy. Many partitions have the same replicas and directories. */
export class SharedLists {
  readonly #lists = new Map<string, readonly unknown[]>()

  of<Item extends number | string>(list: readonly Item[]): readonly Item[] {
    if (list.length === 0) return none
    const key = JSON.stringify(list)
    let shared = this.#lists.get(key)
    if (shared === undefined) {
      if (this.#lists.size === maxSharedLists) this.#lists.clear()
      this.#lists.set(key, (shared = Object.freeze([...list])))
    }
    return shared as readonly Item[]
  }
}
