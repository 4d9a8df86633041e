import type { Clock, Random } from '@quorate/base'
import type { Asker } from '../../protocol/asker.ts'
import { payloadBytes, type ResponseRoom } from '../../protocol/frame-limit.ts'
import { answerRead } from '../../protocol/messages/read-message.ts'
import { decodeSizedRead, encodeSlice } from '../../protocol/messages/sized-read.ts'
import type { CommandRequest, Reply } from '../../protocol/reply.ts'
import type { ReturnPath } from '../../protocol/return-path.ts'

interface Held {
  readonly response: Uint8Array
  readonly principal: string | undefined
  readonly usedMs: number
}

const minPageBytes = 1_024
/** The fields around a page that has the requested size, which should not need a second slice. */
const slackBytes = 512
const maxHeldBytes = 134_217_728
const idleMs = 60_000
const noBytes = new Uint8Array()

/**
 * Responds to reads in the size that each caller's link carries in time. A page ends early for that. A response that is still too
 * large, such as one large event, is held here while the caller fetches it in slices. If it is dropped, the caller repeats its read.
 */
export class SizedReads {
  readonly #ports: { readonly clock: Clock; readonly random: Random }
  /** By id, the least recently used first. */
  readonly #held = new Map<number, Held>()
  #heldBytes = 0

  constructor(ports: { readonly clock: Clock; readonly random: Random }) {
    this.#ports = ports
  }

  /** @throws RangeError for a malformed message, and what `read` throws */
  async answer(
    message: Uint8Array,
    asker: Asker | undefined,
    maxFrameBytes: number,
    read: (request: CommandRequest, room: ResponseRoom) => Reply | Promise<Reply>,
    path?: ReturnPath,
  ): Promise<Uint8Array> {
    const { clock, random } = this.#ports
    const sized = decodeSizedRead(message)
    const maxBytes = payloadBytes(maxFrameBytes)
    // A slice also fits a frame limit that is too low for other messages.
    const askedBytes =
      sized === undefined ? Infinity : Math.min(sized.maxBytes, maxFrameBytes - 2 * slackBytes)
    const pageBytes = Math.min(maxBytes, Math.max(minPageBytes, askedBytes))
    const beganMs = clock.now()
    this.#evict()
    const respond = (): Promise<Uint8Array> =>
      answerRead(message, (request) => read(request, { maxBytes, pageBytes, path }))
    if (sized === undefined) return respond()
    const { rest } = sized
    const principal = asker?.principal
    const response = rest === undefined ? await respond() : this.#take(rest.id, principal)
    const from = rest?.from ?? 0
    // In a burst, each held response would displace another that is half fetched. The connection's backpressure bounds whole ones.
    const isWhole =
      path !== undefined &&
      this.#heldBytes + response.length > maxHeldBytes &&
      response.length <= Math.min(maxBytes, maxFrameBytes - 2 * slackBytes)
    const end =
      !isWhole && response.length - from > pageBytes + slackBytes ? from + pageBytes : response.length
    let id = 0
    if (end < response.length) {
      id = rest?.id ?? 1 + Math.floor(random() * 2 ** 52)
      this.#held.set(id, { response, principal, usedMs: clock.now() })
      this.#heldBytes += response.length
      this.#evict()
    }
    const heldMs = clock.now() - beganMs
    return encodeSlice({ heldMs, id, totalBytes: response.length, bytes: response.subarray(from, end) })
  }

  /** Only the principal that was authorized for a response gets its rest. */
  #take(id: number, principal: string | undefined): Uint8Array {
    const held = this.#held.get(id)
    if (held === undefined || held.principal !== principal) return noBytes
    this.#held.delete(id)
    this.#heldBytes -= held.response.length
    return held.response
  }

  #evict(): void {
    const idleSinceMs = this.#ports.clock.now() - idleMs
    for (const [id, { principal, usedMs }] of this.#held) {
      if (usedMs > idleSinceMs && this.#heldBytes <= maxHeldBytes) return
      this.#take(id, principal)
    }
  }
}
