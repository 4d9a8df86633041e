import type { Clock, Logger } from '@quorate/base'
import { type Closers, within } from '@quorate/base/internal'
import type { HostedServer, PartitionName } from '@quorate/broker/internal-shards'
import type { RpcServer } from '@quorate/transport'
import type { PeerWatch } from '../failover/peer-watch.ts'
import { keyOf } from '../format/keys.ts'
import type { Shard } from '../leader/shard.ts'
import { type StorageCalls, storageFailed } from '../replica/storage-calls.ts'
import type { LocalShards } from './local-shards.ts'

interface ShutdownPorts extends HostedServer {
  readonly listener: RpcServer
  readonly peers: PeerWatch | undefined
  readonly shards: LocalShards
  readonly calls: StorageCalls
  /** Closes the listener, then the replicas, and then the disk's lock. */
  readonly parts: Closers
  /** Whether this server leads the shard, and its ISR can serve without it. */
  readonly canMove: (partition: PartitionName) => boolean
  /** Resolves when the clients have fetched all results of their batches, which takes further requests. */
  readonly collected: () => Promise<void> | undefined
  readonly maxLagMs: number
  readonly clock: Clock
  readonly logger: Logger
}

/** All shards refuse requests meanwhile, so neither a slow one nor a client that does not read its responses may delay them longer. */
const maxDrainMs = 2_000
const closing = new Error('the server is closing')
const late = Symbol('late')

/** Stops a server, on request or after a failure of its storage. Only the last step, which closes the replicas, can wait without a limit. */
export class Shutdown {
  /** The server refuses new requests from then on. */
  hasBegun = false
  readonly #ports: ShutdownPorts
  readonly #cutShort = Promise.withResolvers<void>()
  #closed: Promise<void> | undefined
  #failing: Promise<void> | undefined

  constructor(ports: ShutdownPorts) {
    this.#ports = ports
  }

  close(controlled: boolean): Promise<void> {
    this.hasBegun = true
    // It also cuts a controlled shutdown short.
    if (!controlled) {
      this.#cutShort.resolve()
      void this.#ports.server.close({ controlled })
    }
    return (this.#closed ??= this.#closeInOrder(controlled))
  }

  /** The replicas and the lock stay until `close`. */
  fail(failure: Error): void {
    this.hasBegun = true
    this.#cutShort.resolve()
    this.#ports.blame(failure)
    this.#abandonAll(storageFailed(failure))
    this.#failing = this.#handOver().catch((err: unknown) =>
      this.#ports.logger.error({ err }, 'cannot close the listener'),
    )
  }

  async #closeInOrder(controlled: boolean): Promise<void> {
    const { server, parts, collected, clock } = this.#ports
    if (controlled && this.#failing === undefined) await this.#finishRequests()
    await this.#failing
    await server.close({ controlled })
    this.#abandonAll(closing)
    if (controlled && this.#failing === undefined)
      await within(clock, maxDrainMs, Promise.race([collected(), this.#cutShort.promise]))
    if (controlled) await this.#drain()
    await parts.closeAll()
  }

  /** A write that is still running when its leadership moves has an unknown outcome. */
  async #finishRequests(): Promise<void> {
    const { server, shards, calls, canMove, maxLagMs, clock } = this.#ports
    const idleOf = async (shard: Shard): Promise<void> => {
      if (!calls.isHeld(keyOf(shard.partition))) await shard.idle()
    }
    const moving = [...shards.all].filter(({ partition }) => canMove(partition))
    // The next leader serves them sooner, and a backlog would still be running at the limit.
    for (const shard of moving) shard.refuseWaiting(closing)
    const idle = Promise.race([Promise.all(Array.from(shards.all, idleOf)), this.#cutShort.promise])
    if ((await within(clock, maxDrainMs, idle, late)) !== late) return
    // The controller moves all leaderships of a closing server at once, so those that are ready leave one by one.
    for (const shard of moving) void idleOf(shard).then(() => void server.broker.suspend(shard.partition))
    await within(clock, maxLagMs, idle)
  }

  async #handOver(): Promise<void> {
    const { server, listener, clock } = this.#ports
    try {
      await this.#drain()
      await listener.close()
    } finally {
      // Without it, the shards would wait for this server's session to expire.
      await within(clock, maxDrainMs, server.close())
      await server.close({ controlled: false })
    }
  }

  #drain(): Promise<unknown> {
    const { listener, peers, clock } = this.#ports
    peers?.stop()
    return within(clock, maxDrainMs, listener.drain())
  }

  #abandonAll(cause: Error): void {
    for (const shard of this.#ports.shards.all) shard.abandon(cause)
  }
}
