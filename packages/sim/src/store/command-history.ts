import type { Offset } from '@quorate/base'
import { check } from '../checks/violation.ts'
import type { CommittedChange } from './committed-changes.ts'

/** A command as its caller knows it. */
export interface IssuedCommand {
  readonly id: number
  /** Some client knew the records before this offset when the command was issued, so it must come after them. */
  readonly after: Offset
}

/** Compares the results that a store's clients received with the log. Every method throws a `Violation` on a mismatch. */
export class CommandHistory {
  readonly #issued: IssuedCommand[] = []
  /** The offset at which each command was executed, by its id. */
  readonly #offsets = new Map<number, Offset>()
  readonly #notDone = new Set<number>()
  readonly #counts = new Map<string, number>()
  #knownEnd: Offset = 0

  /** Everything before it is known to some client. */
  get knownEnd(): Offset {
    return this.#knownEnd
  }

  issue(): IssuedCommand {
    // Ids begin with 1: a register that holds 0 was never written.
    const command = { id: this.#issued.length + 1, after: this.#knownEnd }
    this.#issued.push(command)
    return command
  }

  /** The log has these `records` from `offset` on. */
  onRecords(records: CommittedChange['records'], offset: Offset): void {
    for (const [index, record] of records.entries())
      if (record.type === 'done' || record.type === 'counted') this.carriedOut(record.data.id, offset + index)
  }

  /** The record at `offset` shows that command `id` was executed. */
  carriedOut(id: number, offset: Offset): void {
    const known = this.#offsets.get(id)
    check(
      known === undefined || known === offset,
      'one offset per record',
      () => `command ${id} was executed at ${known} and at ${offset}`,
    )
    check(
      !this.#notDone.has(id),
      'refused and lost appends are absent',
      () => `command ${id} was executed at ${offset}, but its caller was told that it was not`,
    )
    const { after = 0 } = this.#issued[id - 1] ?? {}
    check(
      offset >= after,
      'appends in real-time order',
      () => `command ${id} was executed at ${offset}, but was issued after ${after} was committed`,
    )
    this.#offsets.set(id, offset)
  }

  /** The caller of `id` was told that it was executed. */
  acknowledged({ id }: IssuedCommand): void {
    const offset = this.#offsets.get(id)
    check(offset !== undefined, 'what is acknowledged is committed', () => `command ${id} is in no log`)
    this.#knownEnd = Math.max(this.#knownEnd, (offset ?? 0) + 1)
  }

  /** The caller of `id` was told that it was not executed. */
  notDone({ id }: IssuedCommand): void {
    const offset = this.#offsets.get(id)
    check(
      offset === undefined,
      'refused and lost appends are absent',
      () => `the caller of command ${id} was told that it was not executed, but it was, at ${offset}`,
    )
    this.#notDone.add(id)
  }

  /** The caller of `id` received the value `count` of the counter `key`. */
  counted({ id }: IssuedCommand, key: number, count: number): void {
    const name = `${key}: ${count}`
    const other = this.#counts.get(name)
    check(
      other === undefined,
      'a counter gives each number once',
      () => `commands ${other} and ${id} were both told ${count} of counter ${key}`,
    )
    this.#counts.set(name, id)
  }
}
