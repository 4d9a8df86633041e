import type { TransactionalWrite } from '../machine/machine.ts'
import { type Group, offsetKey } from './group.ts'

/** Finds the groups that a producer's marker concerns. */
export class OpenTransactions {
  /** By producer id, for records that are in the log. */
  readonly #written = new Map<number, Set<Group>>()
  readonly #writing = new Map<TransactionalWrite, Group>()

  writing(write: TransactionalWrite, group: Group): void {
    this.#writing.set(write, group)
  }

  written(producerId: number, group: Group): void {
    this.#written.getOrInsertComputed(producerId, () => new Set()).add(group)
  }

  /** Applies the result of a write. @returns the groups that have changed */
  settle(write: TransactionalWrite, isWritten: boolean): Group[] {
    if ('marker' in write) return isWritten ? this.end(write.marker.producerId, write.marker.isCommit) : []
    const group = this.#writing.get(write)!
    this.#writing.delete(write)
    group.pendingOffsets.settle(write, isWritten)
    if (isWritten) this.written(write.producer.producerId, group)
    return [group]
  }

  /** Applies a marker. @returns the groups that have changed */
  end(producerId: number, isCommit: boolean): Group[] {
    const groups = [...(this.#written.get(producerId) ?? [])]
    this.#written.delete(producerId)
    for (const { offsets, pendingOffsets } of groups)
      for (const offset of pendingOffsets.end(producerId, isCommit)) offsets.set(offsetKey(offset), offset)
    return groups
  }
}
