import { ConnectionGate, type ResponseTurns } from '@quorate/transport/internal'
import type { BufferedBytes } from './buffered-bytes.ts'
import type { Channel } from './channel.ts'

/** Dependencies of a {@link SocketGate}. */
export interface SocketGateOptions {
  readonly channel: Pick<Channel, 'queuedBytes' | 'allowsBacklog'>
  readonly turns: ResponseTurns
  readonly buffered: Pick<BufferedBytes, 'isScarce' | 'spareBytes'>
  readonly maxWriteQueueBytes: number
}

/** The gate of a socket, whose queue is exact and shares a budget with those of its listener. */
export class SocketGate extends ConnectionGate {
  readonly #options: SocketGateOptions

  constructor(options: SocketGateOptions) {
    super(options.turns)
    this.#options = options
  }

  get isBlocked(): boolean {
    const { channel, buffered, maxWriteQueueBytes } = this.#options
    const { queuedBytes } = channel
    const { queueShare, ownBytes } = this.limits
    return queuedBytes > maxWriteQueueBytes * queueShare || (queuedBytes > ownBytes && buffered.isScarce)
  }

  override get roomBytes(): number {
    const { buffered } = this.#options
    return buffered.isScarce ? Math.max(4 * this.limits.ownBytes, buffered.spareBytes) : Infinity
  }

  /** Lets responses queue up to the listener's limit. */
  roomFor(): undefined {
    this.#options.channel.allowsBacklog = true
  }
}
