import { crc32 } from 'node:zlib'
import { type Batch, type Epoch, nextOffset, type Offset } from '@quorate/base'
import type { Voter } from '@quorate/raft'
import { proposalsIn } from '@quorate/raft/internal'
import { mix } from '../trace.ts'
import { votersNamedBy } from './voters.ts'

interface Link {
  readonly endOffset: Offset
  readonly epoch: Epoch
  readonly chain: number
  readonly voters: readonly Voter[]
  /** End of the batch that names them; 0 for the bootstrap voters. */
  readonly votersEnd: Offset
}

/** The chain hash of an empty log. */
const emptyChain = 0x5bd1e995

/**
 * The expected contents of a log, as hashes. The chain hash at an offset covers everything before it.
 *
 * Two logs with the same chain hash at an offset are equal up to there, so whole logs are compared in one step.
 */
export class ExpectedLog {
  readonly #links: Link[] = []
  readonly #firstVoters: readonly Voter[]

  /** @param firstVoters - the voters of a log that names none */
  constructor(firstVoters: readonly Voter[] = []) {
    this.#firstVoters = firstVoters
  }

  /** The voters in effect at the end of the log. */
  get voters(): readonly Voter[] {
    return this.#links.at(-1)?.voters ?? this.#firstVoters
  }

  /** End of the batch that names them; 0 for the bootstrap voters. */
  get votersEnd(): Offset {
    return this.#links.at(-1)?.votersEnd ?? 0
  }

  get endOffset(): Offset {
    return this.#links.at(-1)?.endOffset ?? 0
  }

  get lastEpoch(): Epoch {
    return this.#links.at(-1)?.epoch ?? 0
  }

  get chain(): number {
    return this.#links.at(-1)?.chain ?? emptyChain
  }

  /** Hash of everything before `offset`; `undefined` where no batch ends there. */
  chainAt(offset: Offset): number | undefined {
    if (offset === 0) return emptyChain
    return this.#linkAt(offset)?.chain
  }

  /** Epoch of the batch that ends at `offset`, 0 at the beginning. */
  epochBefore(offset: Offset): Epoch | undefined {
    return offset === 0 ? 0 : this.#linkAt(offset)?.epoch
  }

  /** The voters that the log before `offset` leaves in effect, and where the batch ends that names them. */
  votersBefore(offset: Offset): { readonly voters: readonly Voter[]; readonly votersEnd: Offset } {
    return this.#links[this.#indexAfter(offset) - 1] ?? { voters: this.#firstVoters, votersEnd: 0 }
  }

  /** Where the first batch beyond `offset` ends. */
  endAfter(offset: Offset): Offset | undefined {
    return this.#links[this.#indexAfter(offset)]?.endOffset
  }

  /** Appends a batch of the log, or one proposal of it. Both give the same hash, so logs and state machines can be compared. */
  append(batch: Batch): void {
    for (const proposal of proposalsIn(batch)) {
      const chain = chainHash(this.chain, proposal)
      const endOffset = nextOffset(proposal)
      const named = votersNamedBy(proposal)
      const voters = named ?? this.voters
      const votersEnd = named === undefined ? this.votersEnd : endOffset
      this.#links.push({ endOffset, epoch: proposal.epoch, chain, voters, votersEnd })
    }
  }

  truncate(endOffset: Offset): void {
    while (this.endOffset > endOffset) this.#links.pop()
  }

  /** Copies the part of `other` after this log's end, up to `endOffset`. */
  extendFrom(other: ExpectedLog, endOffset: Offset): void {
    let index = other.#indexAfter(this.endOffset)
    for (let link = other.#links[index]; link !== undefined && link.endOffset <= endOffset;) {
      this.#links.push(link)
      index += 1
      link = other.#links[index]
    }
  }

  /** Replaces the contents with those of `other` before `endOffset`, as a snapshot does. */
  restart(other: ExpectedLog, endOffset: Offset): void {
    this.#links.length = 0
    this.extendFrom(other, endOffset)
  }

  /** An independent copy. */
  clone(): ExpectedLog {
    const copy = new ExpectedLog(this.#firstVoters)
    copy.#links.push(...this.#links)
    return copy
  }

  #linkAt(offset: Offset): Link | undefined {
    const link = this.#links[this.#indexAfter(offset) - 1]
    return link?.endOffset === offset ? link : undefined
  }

  /** Index of the first batch that ends beyond `offset`. */
  #indexAfter(offset: Offset): number {
    const last = this.#links.length - 1
    if (last < 0 || (this.#links[last] as Link).endOffset <= offset) return last + 1
    let low = 0
    let high = last
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#links[middle] as Link).endOffset <= offset) low = middle + 1
      else high = middle
    }
    return low
  }
}

/** The hash of a log that ends with `batch`, given the hash of the log before it. */
function chainHash(chain: number, batch: Batch): number {
  let hash = mix(mix(mix(chain, batch.baseOffset), batch.count), batch.epoch)
  hash = mix(hash, batch.attributes)
  if (batch.payload.byteLength > 256) return mix(hash, crc32(batch.payload))
  for (const byte of batch.payload) hash = mix(hash, byte)
  return hash
}
