import type { Batch, Offset } from '@quorate/base'
import type { NodeId } from '@quorate/raft'
import type { CheckedNode } from './checked-node.ts'
import { ExpectedLog } from './expected-log.ts'
import { check } from './violation.ts'

/**
 * Checks that each state machine receives all committed batches, in order and once, or a snapshot in their place.
 *
 * Every method throws a `Violation` if a rule is broken.
 */
export class ReplayCheck {
  readonly #committed: ExpectedLog
  readonly #applied = new Map<NodeId, ExpectedLog>()
  /** Hash of the state machine after everything before an offset. */
  readonly #stateHashes = new Map<Offset, number>()

  /** @param committed - everything committed so far, as it grows */
  constructor(committed: ExpectedLog) {
    this.#committed = committed
  }

  /** A process starts, with a state machine that has nothing yet. */
  onStart(node: CheckedNode): void {
    this.#applied.set(node.id, new ExpectedLog())
  }

  /** Everything before this offset was applied on `node`. */
  endOffset(node: CheckedNode): Offset {
    return this.#appliedOn(node).endOffset
  }

  /** The state machine of `node` loaded a snapshot that ends at `endOffset`. */
  onLoad(node: CheckedNode, endOffset: Offset): void {
    const applied = this.#appliedOn(node)
    check(
      endOffset >= applied.endOffset,
      'applied in order',
      () => `node ${node.id} goes back to ${endOffset} after everything before ${applied.endOffset}`,
    )
    check(
      endOffset <= this.#committed.endOffset,
      'a snapshot is of what is committed',
      () => `node ${node.id} loads up to ${endOffset}, and ${this.#committed.endOffset} is committed`,
    )
    applied.restart(this.#committed, endOffset)
  }

  /** `node` is about to apply `batch`. */
  onApply(node: CheckedNode, batch: Batch): void {
    const applied = this.#appliedOn(node)
    check(
      batch.baseOffset === applied.endOffset,
      'applied in order',
      () => `node ${node.id} applies ${batch.baseOffset} after everything before ${applied.endOffset}`,
    )
    applied.append(batch)
    check(
      applied.endOffset <= this.#committed.endOffset &&
        applied.chain === this.#committed.chainAt(applied.endOffset),
      'state machine safety',
      () => `node ${node.id} applies something at ${batch.baseOffset} that is not what was committed there`,
    )
  }

  /** `node` applied everything before `offset` and its state has this hash. */
  onState(node: CheckedNode, offset: Offset, stateHash: number): void {
    const known = this.#stateHashes.getOrInsert(offset, stateHash)
    check(
      known === stateHash,
      'state hash',
      () => `the state of node ${node.id} differs from that of other nodes at ${offset}`,
    )
  }

  #appliedOn(node: CheckedNode): ExpectedLog {
    const applied = this.#applied.get(node.id)
    if (applied === undefined) throw new Error(`node ${node.id} was never started`)
    return applied
  }
}
