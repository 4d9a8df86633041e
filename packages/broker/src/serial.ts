import { afterOthers } from '@quorate/base/internal'

/** Runs tasks one at a time, in the order of the calls. */
export class Serial {
  #last: Promise<unknown> | undefined

  get isBusy(): boolean {
    return this.#last !== undefined
  }

  /** Starts `task` at once if no other runs. A task that fails does not stop later ones. */
  run<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.#last === undefined ? task() : this.#last.then(task)
    const finish = (): void => {
      if (this.#last === last) this.#last = undefined
    }
    const last = (this.#last = result.then(finish, finish))
    return result
  }

  /** Resolves when the tasks so far have ended. */
  async idle(): Promise<void> {
    await this.#last
  }
}

/** Tasks that need no I/O would otherwise all run in one turn of the event loop. */
export const tasksInTurn = 1_000

/** Runs `task` for each item, `atOnce` at a time. It tries every item, and then throws the first error. */
export async function forEach<Item>(
  items: Iterable<Item>,
  atOnce: number,
  task: (item: Item) => Promise<unknown>,
): Promise<void> {
  const all = [...items]
  const rest = all.values()
  const errors: unknown[] = []
  let begun = 0
  let pause: Promise<void> | undefined
  const work = async (): Promise<void> => {
    for (const item of rest) {
      if (++begun % tasksInTurn === 0) pause = afterOthers()
      if (pause !== undefined) await pause
      await task(item).catch((error: unknown) => errors.push(error))
    }
  }
  await Promise.all(Array.from({ length: Math.min(atOnce, all.length) }, work))
  if (errors.length > 0) throw errors[0]
}

/** Calls `visit` for each item, and lets the event loop turn in between. Unlike `inTurns`, it needs no clock and cannot be aborted. */
export async function visitAll<Item>(
  items: Iterable<Item>,
  visit: (item: Item) => void,
  weightOf?: (item: Item) => number,
): Promise<void> {
  let visited = 0
  for (const item of items) {
    visit(item)
    visited += weightOf?.(item) ?? 1
    if (visited < tasksInTurn) continue
    visited = 0
    await afterOthers()
  }
}
