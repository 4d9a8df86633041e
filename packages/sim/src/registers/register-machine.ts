import { type Batch, nextOffset, type Offset, type SnapshotId } from '@quorate/base'
import { isControlBatch, type StateMachine } from '@quorate/raft'
import { mix } from '../trace.ts'

/** One write of a client: a register, and a value that no other write has. */
export interface RegisterWrite {
  readonly key: number
  readonly value: number
}

/** As a proposal's payload. Its padding depends on the position, so that misplaced parts of it change its hash. */
export function encodeWrite({ key, value }: RegisterWrite, byteLength = 8): Uint8Array {
  const bytes = new Uint8Array(byteLength)
  for (let at = 8; at < byteLength; at += 97) bytes[at] = at + value
  const view = new DataView(bytes.buffer)
  view.setUint32(0, key)
  view.setUint32(4, value)
  return bytes
}

function decodeWrite({ buffer, byteOffset, byteLength }: Uint8Array): RegisterWrite {
  const view = new DataView(buffer, byteOffset, byteLength)
  return { key: view.getUint32(0), value: view.getUint32(4) }
}

/** Options of a register machine. */
export interface RegisterMachineOptions {
  readonly snapshotPaddingBytes: number
  /** `value` was applied, as part of `batch`. */
  readonly onWrite: (value: number, batch: Batch) => void
}

/** Some registers, and a hash over all of them that is cheap to keep. */
export class RegisterMachine implements StateMachine {
  readonly #options: RegisterMachineOptions
  readonly #registers = new Map<number, number>()
  #appliedOffset: Offset = 0
  #hash = 0

  constructor(options: RegisterMachineOptions) {
    this.#options = options
  }

  /** Everything before it was applied. */
  get appliedOffset(): Offset {
    return this.#appliedOffset
  }

  /** Depends only on the registers and the offset, not on their history. */
  get stateHash(): number {
    return mix(this.#hash, this.#appliedOffset)
  }

  apply(batches: readonly Batch[]): void {
    for (const batch of batches) {
      this.#appliedOffset = nextOffset(batch)
      if (isControlBatch(batch)) continue
      const write = decodeWrite(batch.payload)
      this.#set(write)
      this.#options.onWrite(write.value, batch)
    }
  }

  leadership(): void {
    // Registers are written through the log alone.
  }

  snapshot(): Iterable<Uint8Array> {
    const registers = [...this.#registers].toSorted(([a], [b]) => a - b)
    const writes = registers.map(([key, value]) => encodeWrite({ key, value }))
    return [...writes, new Uint8Array(this.#options.snapshotPaddingBytes)]
  }

  snapshotMade(): void {
    // The checks inspect the disk itself, not this notification.
  }

  async load(contents: AsyncIterable<Uint8Array>, { endOffset }: SnapshotId): Promise<void> {
    const pieces: Uint8Array[] = []
    for await (const piece of contents) pieces.push(piece)
    const bytes = Buffer.concat(pieces)
    this.#registers.clear()
    this.#hash = 0
    this.#appliedOffset = endOffset
    const end = bytes.byteLength - this.#options.snapshotPaddingBytes
    for (let at = 0; at < end; at += 8) this.#set(decodeWrite(bytes.subarray(at, at + 8)))
  }

  #set({ key, value }: RegisterWrite): void {
    const before = this.#registers.get(key)
    if (before !== undefined) this.#hash ^= mix(key, before)
    this.#registers.set(key, value)
    this.#hash ^= mix(key, value)
  }
}
