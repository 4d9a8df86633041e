import type { Offset } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { NodeId, Voter } from '../../messages.ts'
import { type Disk, findVoter } from './quorum.ts'

/** The content of a voters record, which a snapshot also stores. */
export interface NamedQuorum {
  readonly voters: readonly Voter[]
  /** Absent in logs of quorums that began without one. */
  readonly quorumId?: string | undefined
}

/** A set of voters and the offset of its record. */
export interface VotersAt extends NamedQuorum {
  /** Offset of the record; it is in effect from there on, committed or not. */
  readonly offset: Offset
}

/** The initial voter history of a node. */
export interface VoterHistoryStart {
  /** The set at the start of the log: a snapshot's, or the bootstrap voters. */
  readonly base: readonly Voter[]
  /** Whether `base` comes from the log or a snapshot, rather than from the node's options. */
  readonly isRecorded: boolean
  /** The quorum of the log at its start, if known. */
  readonly quorumId?: string | undefined
  /** The records in the log, ascending. */
  readonly records: readonly VotersAt[]
}

/**
 * The voter sets in a log, of which the latest is in effect (Raft §6, KIP-853).
 *
 * A set takes effect when its record is appended, before it is committed, and is undone if the record is truncated. The node
 * therefore tracks every set in its log.
 */
export class VoterHistory {
  #base: readonly Voter[]
  #isBaseRecorded: boolean
  readonly #baseQuorumId: string | undefined
  #records: VotersAt[]

  constructor(start: VoterHistoryStart) {
    this.#base = start.base
    this.#isBaseRecorded = start.isRecorded
    this.#baseQuorumId = start.quorumId
    this.#records = [...start.records]
  }

  /** The set in effect. */
  get voters(): readonly Voter[] {
    return this.#records.at(-1)?.voters ?? this.#base
  }

  /** The set before the one in effect, if the record that replaced it is in the log. */
  get previous(): readonly Voter[] | undefined {
    if (this.#records.length === 0) return undefined
    return this.#records.at(-2)?.voters ?? this.#base
  }

  /** Offset of the record in effect; -1 if it is not in this node's log. */
  get offset(): Offset {
    return this.#records.at(-1)?.offset ?? -1
  }

  /** The quorum that the log belongs to, as its newest record says, committed or not. */
  get quorumId(): string | undefined {
    return this.#records.at(-1)?.quorumId ?? this.#baseQuorumId
  }

  /** Whether the log, or a snapshot, names the voters. */
  get isRecorded(): boolean {
    return this.#isBaseRecorded || this.#records.length > 0
  }

  /** The set in effect before `offset`, for a snapshot that ends there. */
  at(offset: Offset): VoterHistoryStart {
    const last = this.#records.findLast((record) => record.offset < offset)
    return {
      base: last?.voters ?? this.#base,
      isRecorded: this.#isBaseRecorded || last !== undefined,
      quorumId: last?.quorumId ?? this.#baseQuorumId,
      records: [],
    }
  }

  /** Whether an earlier set has the node `id` on `disk`, and the set in effect does not. */
  hasRemoved(id: NodeId, disk: Disk): boolean {
    const isIn = (voters: readonly Voter[]): boolean => findVoter(voters, id, disk) !== undefined
    return !isIn(this.voters) && (isIn(this.#base) || this.#records.some(({ voters }) => isIn(voters)))
  }

  append(record: VotersAt): void {
    assertInvariant(record.offset > this.offset, 'sets of voters follow each other in the log')
    this.#records.push(record)
  }

  /** Discards the sets from `endOffset` on, after a truncation. @returns whether the set in effect changed */
  truncate(endOffset: Offset): boolean {
    const before = this.#records.length
    this.#records = this.#records.filter(({ offset }) => offset < endOffset)
    return this.#records.length < before
  }
}
