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

/** Runs `task` for each item, `atOnce` at a time. It tries every item, and then throws the first error. */
export async function forEach<Item>(
  items: Iterable<Item>,
  atOnce: number,
  task: (item: Item) => Promise<unknown>,
): Promise<void> {
  const rest = [...items].values()
  const errors: unknown[] = []
  const work = async (): Promise<void> => {
    for (const item of rest) await task(item).catch((error: unknown) => errors.push(error))
  }
  await Promise.all(Array.from({ length: atOnce }, work))
  if (errors.length > 0) throw errors[0]
}
