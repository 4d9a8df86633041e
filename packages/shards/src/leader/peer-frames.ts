import { errorCode } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import type { ControllerChannel } from '@quorate/broker'
import { Lookups, type Receiver } from '@quorate/broker/internal-shards'
import type { Api, RpcClient } from '@quorate/transport'
import type { Position } from '../format/position.ts'
import { type Append, appendShardsApi, confirmApi, maxAppends } from '../protocol/frame-apis.ts'

interface FramePorts {
  readonly store: Pick<ControllerChannel, 'image' | 'offset' | 'restoredAt'>
  /** @throws SHARD_UNAVAILABLE, SHARD_CLOSED */
  readonly clientOf: (brokerId: number) => RpcClient
  readonly maxBytes: number
  readonly maxLagMs: number
}

interface Frame {
  readonly appends: Append[]
  readonly stored: Promise<Uint8Array | undefined>
  bytes: number
}

/** What an append takes beside its token and its group, at most. */
const overheadBytes = 64

/** Lets the rounds of one turn of the event loop share their requests to each follower. If a method resolves with false, send the round alone. */
export class PeerFrames {
  readonly #ports: FramePorts
  /** By the follower's id. They have not been sent yet. */
  readonly #frames = new Map<number, Frame>()
  readonly #questions = new Map<number, Promise<number | null>>()

  constructor(ports: FramePorts) {
    this.#ports = ports
  }

  /** @returns whether the follower has stored the group */
  async append({ brokerId, token }: Receiver, previous: Position, group: Uint8Array): Promise<boolean> {
    const { maxBytes } = this.#ports
    const bytes = overheadBytes + token.length + group.length
    if (bytes > maxBytes) return false
    let frame = this.#frames.get(brokerId)
    if (frame === undefined || frame.bytes + bytes > maxBytes || frame.appends.length === maxAppends) {
      const appends: Append[] = []
      this.#frames.set(brokerId, (frame = { appends, bytes: 0, stored: this.#send(brokerId, appends) }))
    }
    frame.bytes += bytes
    const index = frame.appends.push([token, previous, group]) - 1
    return (await frame.stored)?.[index] === 1
  }

  /** @returns whether this process of the follower has, at some time after the call, known no metadata that this server lacks */
  async confirm({ brokerId, brokerEpoch }: Receiver): Promise<boolean> {
    const question =
      this.#questions.get(brokerId) ?? this.#questions.getOrInsert(brokerId, this.#ask(brokerId))
    return (await question) === brokerEpoch
  }

  async #send(brokerId: number, appends: readonly Append[]): Promise<Uint8Array | undefined> {
    await afterOthers()
    if (this.#frames.get(brokerId)?.appends === appends) this.#frames.delete(brokerId)
    return this.#request(brokerId, appendShardsApi, appends)
  }

  /** @returns the broker epoch of the process that has confirmed */
  async #ask(brokerId: number): Promise<number | null> {
    const { store } = this.#ports
    await afterOthers()
    // A read that runs from now on could miss a write that follows the response.
    this.#questions.delete(brokerId)
    const theirs = await this.#request(brokerId, confirmApi, null)
    const incarnationId = Lookups.of(store.image).broker(brokerId)?.incarnationId
    if (theirs === undefined || theirs.restoredAt !== (store.restoredAt ?? 0)) return null
    if (theirs.incarnationId !== incarnationId) return null
    return theirs.offset <= store.offset ? theirs.brokerEpoch : null
  }

  /** @returns undefined if the follower is of release 0.13, or has no definition */
  async #request<Request, Response>(
    brokerId: number,
    api: Api<Request, Response>,
    body: Request,
  ): Promise<Response | undefined> {
    const { clientOf, maxLagMs } = this.#ports
    try {
      return await clientOf(brokerId).request(api, body, { timeoutMs: maxLagMs })
    } catch (error) {
      if (errorCode(error) === 'RPC_UNKNOWN_API') return undefined
      throw error
    }
  }
}
