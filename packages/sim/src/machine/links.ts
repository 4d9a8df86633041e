import { encodedBytes } from '@quorate/base'
import type { FetchResponse, FetchSnapshotResponse, NodeId } from '@quorate/raft'
import type { Reach } from '../reach.ts'
import { Link, type Sharing } from './link.ts'
import type { VirtualTime } from './virtual-time.ts'

/** The capacities of a network. */
export interface LinkOptions {
  readonly sharing: Sharing
  /** Bytes per millisecond of each node's link, in each direction. A node's id selects one of them. */
  readonly capacities: readonly number[]
}

/** What the envelope and the fields of a message take. */
const headerBytes = 100

/** A message of this size crosses an idle link at once, which saves two events for most messages. */
const smallBytes = 512

/** The links of all nodes. A message crosses that of its sender, and then that of its receiver. */
export class Links {
  readonly #time: VirtualTime
  readonly #options: LinkOptions
  readonly #reach: Reach
  readonly #links = new Map<NodeId, { readonly outbound: Link; readonly inbound: Link }>()

  constructor(time: VirtualTime, options: LinkOptions, reach: Reach) {
    this.#time = time
    this.#options = options
    this.#reach = reach
  }

  /** Milliseconds in which `bytes` cross two of the slowest links, if those are idle. */
  crossingMs(bytes: number): number {
    return (2 * bytes) / Math.min(...this.#options.capacities)
  }

  carry(from: NodeId, to: NodeId, bytes: number, onCrossed: () => void): void {
    this.#cross(this.#linksOf(from).outbound, to, bytes, () =>
      this.#cross(this.#linksOf(to).inbound, from, bytes, onCrossed),
    )
  }

  /** Sets the capacity of the link of `id` to `share` times its normal one. */
  throttle(id: NodeId, share: number): void {
    for (const link of Object.values(this.#linksOf(id))) link.setCapacity(share * this.#capacityOf(id))
  }

  #cross(link: Link, peer: NodeId, bytes: number, onCrossed: () => void): void {
    if (link.isIdle && bytes <= smallBytes) return onCrossed()
    if (!link.isIdle) this.#reach.messagesQueued += 1
    link.send(peer, bytes, onCrossed)
  }

  #linksOf(id: NodeId): { readonly outbound: Link; readonly inbound: Link } {
    const open = (): Link => new Link(this.#time, this.#options.sharing, this.#capacityOf(id))
    return this.#links.getOrInsertComputed(id, () => ({ outbound: open(), inbound: open() }))
  }

  #capacityOf(id: NodeId): number {
    const { capacities } = this.#options
    return capacities[id % capacities.length]!
  }
}

type Fields = Partial<Omit<FetchResponse, 'type'> & Omit<FetchSnapshotResponse, 'type'>> & {
  /** A forwarded command. */
  readonly request?: Uint8Array
}

/** The size of the frame that would carry `message`. */
export function frameBytes(message: unknown): number {
  if (message instanceof Uint8Array) return headerBytes + message.byteLength
  const { batches, batchPart, chunk, attachment, request } = (message ?? {}) as Fields
  return (
    headerBytes +
    encodedBytes(batchPart === undefined ? (batches ?? []) : [batchPart.batch]) +
    (chunk?.bytes.byteLength ?? 0) +
    (attachment?.byteLength ?? 0) +
    (request?.byteLength ?? 0)
  )
}
