import { assertInvariant } from '@quorate/base/internal'
import type { NewPayload } from '../../core/events.ts'
import { bundled, bundleHeaderBytes, writeBundleHeader } from './bundle.ts'

/** The minimum size of a block that holds copies of proposals. */
const minBlockBytes = 16_384

/** The decay of the expected bundle size. It is gradual, because a full batch is often followed by a small remainder. */
const fading = 7 / 8

/**
 * The proposals that have not been passed to the core yet. They are appended as one batch.
 *
 * Each is copied directly to its place in the batch, so that the caller can reuse its buffer.
 */
export class NewProposals {
  #block: Uint8Array<ArrayBuffer> = new Uint8Array(0)
  #view = new DataView(this.#block.buffer)
  /** Where the proposals begin and end in the block, headers included. */
  #start = 0
  #end = 0
  /** The expected size of the bundle. */
  #expectedBytes = 0
  #last: NewPayload | undefined
  #count = 0
  readonly #maxBytes: number

  /** @param maxBytes - the size limit of a bundle; a single larger proposal is a batch of its own */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** Offsets they take. */
  get count(): number {
    return this.#count
  }

  /** Bytes they take in the log, headers included. */
  get bytes(): number {
    return this.#end - this.#start
  }

  /** Whether another proposal fits into this batch. */
  hasRoomFor({ payload }: NewPayload): boolean {
    return this.bytes + bundleHeaderBytes + payload.byteLength <= this.#maxBytes
  }

  add(proposal: NewPayload): void {
    const bytes = bundleHeaderBytes + proposal.payload.byteLength
    if (this.#end + bytes > this.#block.byteLength) this.#moveToBlockFor(bytes)
    writeBundleHeader(this.#view, this.#end, proposal)
    this.#block.set(proposal.payload, this.#end + bundleHeaderBytes)
    this.#end += bytes
    this.#count += proposal.count
    this.#last = proposal
  }

  /** Removes all proposals, at least one, and returns them as one batch for the core to append. */
  take(): NewPayload {
    const last = this.#last
    assertInvariant(last !== undefined, 'there is a proposal to append')
    const isAlone = last.count === this.#count
    const start = this.#start + (isAlone ? bundleHeaderBytes : 0)
    const payload = new Uint8Array(this.#block.buffer, start, this.#end - start)
    const attributes = isAlone ? last.attributes : bundled
    const batch = { payload, count: this.#count, attributes, timestampMs: last.timestampMs }
    this.clear()
    return batch
  }

  clear(): void {
    this.#expectedBytes = Math.max(this.bytes, this.#expectedBytes * fading)
    this.#start = this.#end
    this.#count = 0
    this.#last = undefined
  }

  #moveToBlockFor(bytes: number): void {
    const needed = Math.max(minBlockBytes, 2 * this.bytes + bytes, Math.ceil(this.#expectedBytes))
    // Not zeroed: unwritten bytes are never exposed.
    const block = Buffer.allocUnsafeSlow(needed)
    block.set(this.#block.subarray(this.#start, this.#end))
    this.#end -= this.#start
    this.#start = 0
    this.#block = block
    this.#view = new DataView(block.buffer)
  }
}
