import type { Cancel, Clock } from '@quorate/base'
import { ShardError } from '../errors.ts'

/** One end of a snapshot's way from one replica or client to another. */
export interface Transfer<Request, Response> {
  step(request: Request): Promise<{ readonly response: Response; readonly isLast: boolean }>
  /** Releases it, after its last step or without one. */
  end(): Promise<void>
}

/** Counts the open transfers of one kind on a server. Each holds a piece and a chunk in memory. */
export class Places {
  free: number
  /** Ends each finished transfer that still has its last response, oldest first. */
  readonly finished = new Set<() => void>()

  constructor(count: number) {
    this.free = count
  }
}

/** What a table of transfers needs from its replica. */
export interface TransferPorts {
  readonly clock: Clock
  /** Runs a task under the replica's lock, and reports its error. */
  readonly inBackground: (task: () => Promise<void>) => void
}

interface Entry<Request, Response> {
  /** Undefined once it has ended. The entry stays, for a repetition of the last step. */
  transfer: Transfer<Request, Response> | undefined
  readonly places: Places
  index: number
  response?: Response
  cancelExpiry?: Cancel | undefined
  expire?: () => void
}

/** Nothing else tells that the other side has gone. */
const maxIdleMs = 60_000
/** Each retains a piece, in case its response was lost. */
const maxFinished = 32

/** The transfers of one replica in one direction. The caller holds the replica's lock. */
export class Transfers<Request extends { readonly stream: string; readonly index: number }, Response> {
  readonly #ports: TransferPorts
  readonly #entries = new Map<string, Entry<Request, Response>>()

  constructor(ports: TransferPorts) {
    this.#ports = ports
  }

  /**
   * Runs the next step, or repeats the response to the last. A step that fails ends its transfer.
   *
   * @throws SHARD_BUSY, SHARD_TRANSFER_LOST, the error of `open` or of the step
   */
  async step(
    request: Request,
    places: Places,
    open: () => Promise<Transfer<Request, Response>>,
  ): Promise<Response> {
    const { stream, index } = request
    const entry =
      this.#entries.get(stream) ?? (index === 0 ? await this.#begin(stream, places, open) : undefined)
    if (entry?.index === index) return entry.response!
    if (entry?.transfer === undefined || entry.index !== index - 1)
      throw new ShardError(
        'SHARD_TRANSFER_LOST',
        'the transfer has expired, its leader has changed, or another import has replaced it; start it again',
      )
    entry.cancelExpiry?.()
    try {
      const { response, isLast } = await entry.transfer.step(request)
      entry.index = index
      entry.response = response
      const expire = (entry.expire = (): void => {
        places.finished.delete(expire)
        this.#ports.inBackground(() => this.end((id) => id === stream && entry.index === index))
      })
      if (isLast) await this.#release(entry)
      entry.cancelExpiry = this.#ports.clock.setTimer(maxIdleMs, expire)
      if (isLast && places.finished.add(expire).size > maxFinished) places.finished.values().next().value!()
      return response
    } catch (error) {
      await this.end((id) => id === stream)
      throw error
    }
  }

  async end(isChosen: (stream: string) => boolean = () => true): Promise<void> {
    for (const [stream, entry] of this.#entries) {
      if (!isChosen(stream)) continue
      this.#entries.delete(stream)
      entry.cancelExpiry?.()
      if (entry.expire !== undefined) entry.places.finished.delete(entry.expire)
      await this.#release(entry)
    }
  }

  async #begin(
    stream: string,
    places: Places,
    open: () => Promise<Transfer<Request, Response>>,
  ): Promise<Entry<Request, Response>> {
    if (places.free === 0) throw new ShardError('SHARD_BUSY', 'the server has too many open snapshots')
    places.free -= 1
    const transfer = await open().catch((error: unknown) => {
      places.free += 1
      throw error
    })
    const entry = { transfer, places, index: -1 }
    this.#entries.set(stream, entry)
    return entry
  }

  async #release(entry: Entry<Request, Response>): Promise<void> {
    const { transfer } = entry
    if (transfer === undefined) return
    entry.transfer = undefined
    entry.places.free += 1
    await transfer.end()
  }
}
