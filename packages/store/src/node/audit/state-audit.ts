import { VarintReader, writeVarint } from '../../schema/bytes/varint.ts'
import type { State } from '../../state-machine/image/state.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { messageType } from '../../protocol/messages/message-type.ts'

/** Records between two checkpoints. All nodes must use the same interval. */
const intervalRecords = 10_000
/** Checkpoints in one report. Part of the wire format. */
const reportedCheckpoints = 8
/** Offsets for which the leader keeps the reported hashes. */
const comparedOffsets = 64
/** Recent states whose hashes a node keeps at least, because a report arrives after the leader has moved on. */
const recentStates = 2_048

/** The hash of the state at an offset. */
type Checkpoint = Pick<State, 'offset' | 'hash'>

/** How a node's hashes compare with the other nodes'. The number is the response to a report. */
export const verdict = { agrees: 0, outvoted: 1, disputed: 2 } as const
type Verdict = (typeof verdict)[keyof typeof verdict]

/** What the leader concludes from one report. */
export interface Comparison {
  readonly nodeId: number
  readonly reporter: Verdict
  readonly isLeaderOutvoted: boolean
  /** The first reported offset at which hashes differ. */
  readonly offset: number | undefined
}

/** Records this node's state hashes and, on the leader, compares them with those that the other nodes report. */
export class StateAudit {
  readonly #nodeId: number
  readonly #voters: () => readonly number[] | undefined
  #checkpoints: readonly Checkpoint[] = []
  #latest: Checkpoint | undefined
  #nextOffset = intervalRecords
  /** Hashes by offset, in two generations so that forgetting is cheap. */
  #recent = new Map<number, number>()
  #older = new Map<number, number>()
  /** By offset and node. */
  readonly #reported = new Map<number, Map<number, number>>()

  /** @param voters - returns `undefined` if the backend has no voters */
  constructor(nodeId: number, voters: () => readonly number[] | undefined = () => undefined) {
    this.#nodeId = nodeId
    this.#voters = voters
  }

  /** Records a committed state. @returns whether it is a checkpoint, which every node reports at once */
  reached({ offset, hash }: Checkpoint): boolean {
    this.#latest = { offset, hash }
    if (this.#recent.size >= recentStates) {
      this.#older = this.#recent
      this.#recent = new Map()
    }
    this.#recent.set(offset, hash)
    if (offset < this.#nextOffset) return false
    this.#nextOffset = (Math.floor(offset / intervalRecords) + 1) * intervalRecords
    this.#checkpoints = [...this.#checkpoints, this.#latest].slice(1 - reportedCheckpoints)
    return true
  }

  /** The message to the leader: the last checkpoints and the latest state. */
  report(): Uint8Array {
    const out = new ByteWriter(128)
    out.length = 1
    out.bytes[0] = messageType.audit
    // An observer without an id is -1, which a varint cannot hold.
    writeVarint(out, this.#nodeId < 0 ? Number.MAX_SAFE_INTEGER : this.#nodeId)
    for (const { offset, hash } of this.#latest ? [...this.#checkpoints, this.#latest] : []) {
      writeVarint(out, offset)
      writeVarint(out, hash)
    }
    return out.written()
  }

  /** Compares another node's report with the hashes known here. @throws RangeError for a malformed report */
  compare(report: Uint8Array): Comparison {
    const reader = new VarintReader(report, 1)
    const nodeId = reader.varint()
    let isOutvoted = false
    let isLeaderOutvoted = false
    let firstMismatch: number | undefined
    for (let count = 0; reader.left > 0 && count < reportedCheckpoints; count++) {
      const offset = reader.varint()
      const hash = reader.varint()
      const hashes = this.#reported.getOrInsertComputed(offset, () => new Map()).set(nodeId, hash)
      const own = this.#hashAt(offset)
      if (own !== undefined) hashes.set(this.#nodeId, own)
      if ([...hashes.values()].every((other) => other === hash)) continue
      firstMismatch ??= offset
      isOutvoted ||= this.#isOutvoted(hash, hashes)
      isLeaderOutvoted ||= own !== undefined && this.#isOutvoted(own, hashes)
    }
    for (const offset of [...this.#reported.keys()].toSorted((a, b) => a - b).slice(0, -comparedOffsets))
      this.#reported.delete(offset)
    const mismatch = isOutvoted ? verdict.outvoted : verdict.disputed
    const reporter = firstMismatch === undefined ? verdict.agrees : mismatch
    return { nodeId, reporter, isLeaderOutvoted, offset: firstMismatch }
  }

  #hashAt(offset: number): number | undefined {
    const checkpoint = this.#checkpoints.find((each) => each.offset === offset)
    return checkpoint?.hash ?? this.#recent.get(offset) ?? this.#older.get(offset)
  }

  /** Whether another hash has more nodes than `hash`, and a majority of the voters: observers alone must not stop a voter. */
  #isOutvoted(hash: number, hashes: ReadonlyMap<number, number>): boolean {
    const voters = this.#voters()
    const nodesByHash = Map.groupBy(hashes.keys(), (nodeId) => hashes.get(nodeId))
    const own = nodesByHash.get(hash)?.length ?? 0
    const hasMajority = (nodes: readonly number[]): boolean =>
      voters === undefined || 2 * nodes.filter((id) => voters.includes(id)).length > voters.length
    return [...nodesByHash.values()].some((nodes) => nodes.length > own && hasMajority(nodes))
  }
}
