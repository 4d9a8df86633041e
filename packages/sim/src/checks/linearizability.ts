/** What a register holds; `undefined` is nothing. */
export type RegisterValue = string | number | undefined

/** An operation on one register, as its client saw it. Leave out operations that certainly failed. */
export interface RegisterOperation {
  readonly key: string | number
  /** A compare-and-set is one that succeeded or has an unknown outcome. Record a failed one as a read of the conflicting value. */
  readonly type: 'write' | 'read' | 'compare-and-set'
  /** What was written or read. Written values are unique within a key, but for `undefined`, which deletes. */
  readonly value: RegisterValue
  /** What a compare-and-set found. */
  readonly expected?: RegisterValue
  readonly invokedAt: number
  /** Absent for a change whose outcome its client never learned. A read without an outcome saw nothing: leave it out. */
  readonly returnedAt?: number
}

/** The result of a check. `unknown` means that the search was abandoned, which proves nothing. */
export type Linearizability = 'linearizable' | 'not linearizable' | 'unknown'

/** The default limit of search steps per key. */
const defaultMaxSteps = 5_000_000

/**
 * Whether `history` is linearizable.
 *
 * Registers are independent, so each key is searched alone (P-compositionality, Horn and Kroening 2015). The search is Wing and
 * Gong's, with Lowe's cache of configurations: which operations took effect, and the register's value then.
 *
 * @param maxSteps - steps after which the search of a key is abandoned. @default 5_000_000
 */
export function checkLinearizability(
  history: readonly RegisterOperation[],
  maxSteps: number = defaultMaxSteps,
): Linearizability {
  let isUnknown = false
  for (const operations of Map.groupBy(history, ({ key }) => key).values()) {
    const { closed, open } = settle(operations)
    const result = new Search(closed, open).run(maxSteps)
    if (result === 'not linearizable') return result
    if (result === 'unknown') isUnknown = true
  }
  return isUnknown ? 'unknown' : 'linearizable'
}

/** An operation that took effect before a known time. */
type Closed = RegisterOperation & { readonly returnedAt: number }

/**
 * Closes or drops operations without an outcome where that cannot change the result, because each open one lengthens the
 * search.
 *
 * Written values are unique. So an observed write took effect before its first observer returned, and an unobserved one can be
 * treated as never having happened. Deletes are indistinguishable, and stay open.
 */
function settle(operations: readonly RegisterOperation[]): {
  readonly closed: readonly Closed[]
  readonly open: readonly RegisterOperation[]
} {
  const closed = operations.filter((operation): operation is Closed => operation.returnedAt !== undefined)
  const open: RegisterOperation[] = []
  let unsettled = operations.filter(({ returnedAt }) => returnedAt === undefined)
  const seenAt = new Map<RegisterValue, number>()
  const see = ({ type, value, expected, returnedAt = Infinity }: RegisterOperation): void => {
    if (type === 'write') return
    const seen = type === 'read' ? value : expected
    seenAt.set(seen, Math.min(returnedAt, seenAt.get(seen) ?? Infinity))
  }
  for (const operation of closed) see(operation)
  // An observed write may be a compare-and-set, which itself observed a value.
  for (;;) {
    const isSettled = ({ value }: RegisterOperation): boolean => value === undefined || seenAt.has(value)
    const settled = unsettled.filter(isSettled)
    if (settled.length === 0) return { closed, open }
    unsettled = unsettled.filter((operation) => !isSettled(operation))
    for (const operation of settled) {
      const returnedAt = operation.value === undefined ? Infinity : seenAt.get(operation.value)!
      if (returnedAt === Infinity) open.push(operation)
      else closed.push({ ...operation, returnedAt })
      see({ ...operation, returnedAt })
    }
  }
}

/** A choice, with the state needed to undo it. */
interface Step {
  readonly choice: Choice
  /** What the register held before. */
  readonly before: RegisterValue
  /** The remaining alternatives, the best last. */
  readonly rest: Choice[]
}

/** The operation to take effect next. */
type Choice =
  | { readonly operation: RegisterOperation; readonly index: number; readonly group?: never }
  | { readonly operation: RegisterOperation; readonly group: OpenGroup; readonly index?: never }

/** Open operations with the same effect: it only matters how many of them took effect. */
interface OpenGroup {
  readonly operations: readonly RegisterOperation[]
  used: number
}

/** The search for an order of the operations of one register. */
class Search {
  /** By time of invocation. */
  readonly #closed: readonly Closed[]
  readonly #groups: readonly OpenGroup[]
  readonly #isDone: boolean[]
  /** Everything closed before it took effect. */
  #frontier = 0
  #register: RegisterValue
  /** How many closed operations have yet to see each value. */
  readonly #awaited = new Map<RegisterValue, number>()
  readonly #visited = new Set<string>()

  constructor(closed: readonly Closed[], open: readonly RegisterOperation[]) {
    this.#closed = closed.toSorted(byInvocation)
    this.#isDone = this.#closed.map(() => false)
    for (const operation of closed) this.#await(operation, 1)
    const byEffect = Map.groupBy(open, ({ type, value, expected }) => JSON.stringify([type, value, expected]))
    this.#groups = [...byEffect.values()].map((operations) => ({
      operations: operations.toSorted(byInvocation),
      used: 0,
    }))
  }

  run(maxSteps: number): Linearizability {
    const path: Step[] = []
    let choices = this.#choices()
    for (let steps = 0; steps < maxSteps; steps += 1) {
      if (this.#frontier === this.#closed.length) return 'linearizable'
      const choice = choices.pop()
      if (choice !== undefined) {
        const step = { choice, before: this.#register, rest: choices }
        this.#take(choice)
        if (!this.#isLost(step.before) && this.#isNew()) {
          path.push(step)
          choices = this.#choices()
        } else {
          this.#takeBack(step)
        }
        continue
      }
      const last = path.pop()
      if (last === undefined) return 'not linearizable'
      this.#takeBack(last)
      choices = last.rest
    }
    return 'unknown'
  }

  /** The candidates to take effect next: those invoked before the earliest outstanding return. Open ones only when needed. */
  #choices(): Choice[] {
    const choices: Choice[] = []
    let firstReturnAt = Infinity
    for (let index = this.#frontier; index < this.#closed.length; index += 1) {
      const operation = this.#closed[index] as Closed
      if (operation.invokedAt > firstReturnAt) break
      if (this.#isDone[index]) continue
      firstReturnAt = Math.min(firstReturnAt, operation.returnedAt)
      if (this.#isPossible(operation)) choices.push({ operation, index })
    }
    choices.reverse()
    for (const group of this.#groups) {
      const operation = group.operations[group.used]
      if (operation === undefined || operation.invokedAt > firstReturnAt || !this.#isPossible(operation))
        continue
      choices.unshift({ operation, group })
    }
    return choices
  }

  #isPossible({ type, value, expected }: RegisterOperation): boolean {
    return type === 'write' || this.#register === (type === 'read' ? value : expected)
  }

  #take({ operation, index, group }: Choice): void {
    if (operation.type !== 'read') this.#register = operation.value
    if (group !== undefined) {
      group.used += 1
      return
    }
    this.#isDone[index] = true
    this.#await(operation, -1)
    while (this.#isDone[this.#frontier] === true) this.#frontier += 1
  }

  #takeBack({ choice: { operation, index, group }, before }: Step): void {
    this.#register = before
    if (group !== undefined) {
      group.used -= 1
      return
    }
    this.#isDone[index] = false
    this.#await(operation, 1)
    this.#frontier = Math.min(this.#frontier, index)
  }

  #await({ type, value, expected }: RegisterOperation, by: number): void {
    const seen = type === 'read' ? value : expected
    if (type !== 'write' && seen !== undefined) this.#awaited.set(seen, (this.#awaited.get(seen) ?? 0) + by)
  }

  /**
   * Whether `value` was overwritten although an operation has yet to observe it. It never returns, and a paused client would
   * reveal that only late in the search.
   */
  #isLost(value: RegisterValue): boolean {
    return value !== this.#register && (this.#awaited.get(value) ?? 0) > 0
  }

  /** Whether the search has not visited this configuration. */
  #isNew(): boolean {
    let configuration = `${JSON.stringify(this.#register)} ${this.#groups.map(({ used }) => used).join()} ${this.#frontier}`
    const returnedAt = this.#closed[this.#frontier]?.returnedAt ?? 0
    // Beyond the frontier nothing can be done that was called after the return that the frontier waits for.
    for (let index = this.#frontier + 1; index < this.#closed.length; index += 1) {
      if ((this.#closed[index] as Closed).invokedAt > returnedAt) break
      if (this.#isDone[index]) configuration += ` ${index}`
    }
    if (this.#visited.has(configuration)) return false
    this.#visited.add(configuration)
    return true
  }
}

function byInvocation(a: RegisterOperation, b: RegisterOperation): number {
  return a.invokedAt - b.invokedAt
}
