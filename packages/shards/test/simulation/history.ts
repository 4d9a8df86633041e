import assert from 'node:assert/strict'
import { nameOf } from './marks.ts'

/** A write, an import, a read or an export. */
export interface Operation {
  readonly name: string
  /** What a write or an import appends. */
  readonly marks: readonly string[]
  /** The greatest length that a client had seen when it began. */
  readonly seenBefore: number
  /** How many of the history's orphans preceded it. */
  readonly orphansBefore: number
  /** The list's length after it, if it has succeeded. */
  length?: number
  /** What a read or an export has returned. */
  list?: readonly string[]
  isRefused?: boolean
}

/**
 * What the clients have seen of one shard. Marks are unique and a list only grows, so the final list is the only possible order of
 * the writes, and the check needs no search.
 */
export class History {
  /** The operations that have not ended. */
  pending = 0
  /** An import has chosen the shard. */
  isReserved = false
  readonly #operations: Operation[] = []
  /** The writes that had changed a replica when their outcome was reported as unknown. */
  readonly #orphans: string[] = []
  /** The marks that subscribers have received, with their places. */
  readonly #delivered: (readonly [index: number, mark: string])[] = []
  #seen = 0

  /** The greatest length that a client has seen. */
  get seen(): number {
    return this.#seen
  }

  /** A subscriber has received it. @returns false if it is from an earlier topic */
  deliver(index: number, mark: string): boolean {
    if (!this.#operations.some(({ marks }) => marks.includes(mark))) return false
    this.#delivered.push([index, mark])
    this.#seen = Math.max(this.#seen, index + 1)
    return true
  }

  begin(name: string, marks: readonly string[] = []): Operation {
    const operation = { name, marks, seenBefore: this.#seen, orphansBefore: this.#orphans.length }
    this.#operations.push(operation)
    return operation
  }

  succeed(operation: Operation, result: number | readonly string[]): void {
    if (typeof result !== 'number') operation.list = result
    operation.length = typeof result === 'number' ? result : result.length
    this.#seen = Math.max(this.#seen, operation.length)
  }

  /** Linearizability would let it take effect at any later time. Rule 5 does not. */
  orphan(mark: string): void {
    this.#orphans.push(mark)
  }

  /**
   * Whether more than one operation has begun that may write.
   *
   * @param hasTables - a read may then be a command, whose repeat stores a receipt
   */
  isContested(hasTables: boolean): boolean {
    const mayWrite = ({ marks, name }: Operation) =>
      marks.length > 0 || (hasTables && name.startsWith('read'))
    return this.#operations.filter(mayWrite).length > 1
  }

  /** Stands in for the final list of a deleted shard. */
  get observed(): string[] {
    const final: string[] = []
    for (const [index, mark] of this.#delivered) final[index] = mark
    for (const { marks, length, list = marks } of this.#operations)
      if (length !== undefined)
        for (const [index, mark] of list.entries()) final[length - list.length + index] = mark
    return Array.from(final, (mark: string | undefined, index) => mark ?? `unseen ${index}`)
  }

  /** What holds even after a loss. Only its receipt keeps a late attempt of a refused command from running. */
  checkIntegrity(final: readonly string[], mayLoseReceipts = false): void {
    const allowed = new Set(
      this.#operations.flatMap(({ marks, isRefused }) => (isRefused && !mayLoseReceipts ? [] : marks)),
    )
    const delivered = [...new Set(this.#delivered.map(([, mark]) => mark))]
    for (const list of [final, delivered, ...this.#operations.map((operation) => operation.list ?? [])]) {
      assert(new Set(list).size === list.length, 'a write is applied twice')
      for (const mark of list)
        if (!allowed.has(mark)) assert.fail(`the refused write ${nameOf(mark)} has appeared`)
    }
  }

  checkLinearizable(final: readonly string[]): void {
    for (const [index, mark] of this.#delivered)
      assert(final[index] === mark, `the event of ${nameOf(mark)} is undone`)
    const places = new Map(final.map((mark, index) => [mark, index]))
    for (const { name, marks, seenBefore, orphansBefore, length, list } of this.#operations) {
      const place = places.get(marks[0]!)
      if (place !== undefined) {
        assert(place >= seenBefore, `${name} precedes a request that had ended before it began`)
        assert(
          marks.every((mark, index) => final[place + index] === mark),
          `${name} is incomplete`,
        )
      }
      if (length === undefined) continue
      if (list === undefined) assert(place === length - marks.length, `${name} was acknowledged, and is lost`)
      else
        assert(
          list.every((mark, index) => final[index] === mark),
          `${name} is undone`,
        )
      assert(length >= seenBefore, `${name} is stale`)
      for (const mark of this.#orphans.slice(0, orphansBefore))
        if ((places.get(mark) ?? -1) >= length)
          assert.fail(`${nameOf(mark)} has appeared after ${name} missed it`)
    }
  }
}
