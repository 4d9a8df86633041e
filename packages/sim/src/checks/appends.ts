import type { Batch, Offset } from '@quorate/base'
import type { ProposalPosition } from '@quorate/raft'
import { check } from './violation.ts'

/** A proposal whose outcome its client waits for. */
interface Append {
  readonly value: number
  /** Everything before it was acknowledged or read before this append was made. */
  readonly after: Offset
  readonly proposal: ProposalPosition
}

/**
 * Checks a log exactly from its clients' side. Offsets and unique values make a search unnecessary.
 *
 * Each offset has one value and each value one offset. An append made after another was acknowledged or read comes after it. A
 * read sees all of that. An acknowledged append is committed, and a refused or overwritten one never is. Offsets order all
 * operations, so this is linearizability.
 */
export class AppendHistory {
  readonly #offsets = new Map<number, Offset>()
  #acknowledgements = 0
  readonly #absent = new Set<number>()
  /** Some client knows that everything before it is committed. */
  #knownOffset: Offset = 0
  #nextValue = 1

  get acknowledgements(): number {
    return this.#acknowledgements
  }

  /** An unused value. */
  newValue(): number {
    this.#nextValue += 1
    return this.#nextValue
  }

  /** `value` was accepted by a leader; its outcome is open. */
  proposed(value: number, proposal: ProposalPosition): Append {
    return { value, proposal, after: this.#knownOffset }
  }

  /** `value` was refused, so it must never be committed. */
  refused(value: number): void {
    this.#absent.add(value)
  }

  /** The first node to apply `batch` says what was committed. */
  committed(value: number, batch: Batch): void {
    check(
      !this.#absent.has(value),
      'refused and lost appends are absent',
      () => `value ${value} is at ${batch.baseOffset}, but its client was told that it was not written`,
    )
    const known = this.#offsets.getOrInsert(value, batch.baseOffset)
    check(
      known === batch.baseOffset,
      'one offset per record',
      () => `value ${value} is at ${known} and at ${batch.baseOffset}`,
    )
  }

  /** The node that accepted `append` reports it as committed. */
  acknowledged({ value, proposal, after }: Append): void {
    check(
      this.#offsets.get(value) === proposal.baseOffset,
      'what is acknowledged is committed',
      () => `value ${value} is acknowledged at ${proposal.baseOffset}, and is at ${this.#offsets.get(value)}`,
    )
    check(
      proposal.baseOffset >= after,
      'appends in real-time order',
      () =>
        `value ${value} is at ${proposal.baseOffset}, but was proposed after offset ${after} was committed`,
    )
    this.#acknowledgements += 1
    this.#knownOffset = Math.max(this.#knownOffset, proposal.lastOffset + 1)
  }

  /** A linearizable read begins. @returns what it must see: everything before this offset */
  readBegins(): Offset {
    return this.#knownOffset
  }

  /** A read that began when `mustSee` was known saw everything before `appliedOffset`, having been told to wait for `index`. */
  readEnds(mustSee: Offset, index: Offset, appliedOffset: Offset): void {
    check(
      appliedOffset >= mustSee && appliedOffset >= index,
      'reads see what was acknowledged',
      () =>
        `a read sees what is before ${appliedOffset}, should see ${mustSee}, and was told to wait for ${index}`,
    )
    this.#knownOffset = Math.max(this.#knownOffset, appliedOffset)
  }

  /** The node that accepted `append` reports it as rejected. */
  lost({ value }: Append): void {
    this.#absent.add(value)
    check(
      !this.#offsets.has(value),
      'refused and lost appends are absent',
      () => `value ${value} was reported lost, but is at ${this.#offsets.get(value)}`,
    )
  }
}

/** A proposal in flight, as {@link AppendHistory} tracks it. */
export type { Append }
