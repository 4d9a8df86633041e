import type { Offset } from '@quorate/base'
import type { NodeId } from '@quorate/raft'
import type { CheckedNode } from './checked-node.ts'
import { check } from './violation.ts'

/** A batch that is being written. */
interface Write {
  readonly endOffset: Offset
  /** The high watermark that its node had before the event in which it was written. */
  readonly known: Offset
}

/** Checks that every write also persists the high watermark that the node knew. */
export class KnownCommitsCheck {
  readonly #memories = new Map<NodeId, { known: Offset; writes: Write[] }>()

  /** A process starts on the disk of `node`. */
  onStart({ id }: CheckedNode): void {
    this.#memories.set(id, { known: 0, writes: [] })
  }

  /** An event is over, and this is the high watermark of `node`. */
  onSettled({ id }: CheckedNode, highWatermark: Offset): void {
    const memory = this.#memories.get(id)
    if (memory !== undefined) memory.known = highWatermark
  }

  /** `node` gave its disk a batch, which is the last of its log. */
  onAppended({ id, disk }: CheckedNode): void {
    const memory = this.#memories.get(id)
    if (memory === undefined) return
    const { endOffset } = disk.appended
    // A truncated batch is no longer written.
    const writes = memory.writes.filter((write) => write.endOffset < endOffset)
    memory.writes = [...writes, { endOffset, known: memory.known }]
  }

  /** The disk of `node` finished a write. */
  onDurable({ id, disk }: CheckedNode): void {
    const memory = this.#memories.get(id)
    const last = memory?.writes.findLast(({ endOffset }) => endOffset <= disk.durable.endOffset)
    if (memory === undefined || last === undefined) return
    memory.writes = memory.writes.filter(({ endOffset }) => endOffset > disk.durable.endOffset)
    const { highWatermark = 0 } = disk.hardState ?? {}
    const onDisk = Math.max(highWatermark, disk.snapshots.latest?.endOffset ?? 0)
    check(onDisk >= last.known, 'the high watermark is persisted with appends', () => {
      return `node ${id} knew commits before ${last.known}, and its disk ${onDisk}`
    })
  }
}
