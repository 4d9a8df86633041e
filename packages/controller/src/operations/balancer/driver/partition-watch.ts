import { isOfflineDirectory, OfflineDirectory } from '../../../state/offline-directory.ts'
import type { PartitionRows } from '../../../state/packed/partition-rows.ts'
import type { Partition } from '../../../state/partition.ts'
import { hasTarget, isReassigning, targetOf } from '../../../state/reassigning.ts'
import { Budget, readUnits, type Steps } from '../planner/steps.ts'

/** Follows the partitions through the differences between images. After its first scan, it costs the size of the change. */
export class PartitionWatch {
  /** Whether a new plan could differ from the last. A change of an ISR or of the leader alone does not set it. */
  hasChanged = false
  /** By broker: all its replicas. */
  readonly held: Map<number, number> = new Map()
  /** By broker: its replicas that are copying from a leader, in a reassignment or after a restart. */
  readonly catchingUp: Map<number, number> = new Map()
  /** By broker: its replicas that are offline because its disk is full. */
  readonly full: Map<number, number> = new Map()
  /** The brokers of which a replica has joined an ISR during the last `follow`. */
  readonly advanced: Set<number> = new Set()
  #seen: PartitionRows | undefined;

  *follow(rows: PartitionRows): Steps {
    const budget = new Budget()
    this.advanced.clear()
    if (this.#seen === undefined) {
      for (const partition of rows) {
        this.#count(partition, 1)
        if (budget.spend(readUnits)) yield
      }
    } else if (this.#seen !== rows) {
      for (const { before, after } of rows.since(this.#seen)) {
        this.#change(before, after)
        if (budget.spend(4 * readUnits)) yield
      }
    }
    this.#seen = rows
  }

  #change(before: Partition | undefined, after: Partition | undefined): void {
    if (before !== undefined) this.#count(before, -1)
    if (after !== undefined) this.#count(after, 1)
    this.hasChanged ||= before === undefined || after === undefined || !plansAlike(before, after)
    for (const id of after?.isr ?? []) if (before?.isr.includes(id) === false) this.advanced.add(id)
  }

  #count(
    { replicas, isr, leader, directories, addingReplicas, removingReplicas }: Partition,
    change: number,
  ): void {
    for (const id of replicas) add(this.held, id, change)
    if (isr.length === replicas.length && !directories.includes(OfflineDirectory.diskFull)) return
    for (const [index, id] of replicas.entries()) {
      const directory = directories[index]
      if (directory === OfflineDirectory.diskFull) add(this.full, id, change)
      else if (leader === -1 || isr.includes(id) || removingReplicas.includes(id)) continue
      else if (directory !== OfflineDirectory.suspended || addingReplicas.includes(id))
        add(this.catchingUp, id, change)
    }
  }
}

/** Changes a count, and keeps no zeros. */
export function add<Key>(counts: Map<Key, number>, key: Key, change: number): void {
  const count = (counts.get(key) ?? 0) + change
  if (count === 0) counts.delete(key)
  else counts.set(key, count)
}

function plansAlike(before: Partition, after: Partition): boolean {
  return (
    hasTarget(after, targetOf(before)) &&
    isReassigning(before) === isReassigning(after) &&
    (before.leader === -1) === (after.leader === -1) &&
    before.directories.some(isOfflineDirectory) === after.directories.some(isOfflineDirectory)
  )
}
