import { sleep } from '@quorate/base'
import type { Broker } from '@quorate/broker'
import type { Controller, ControllerImage } from '@quorate/controller'
import type { ChangeReader } from '@quorate/store'
import { handle, type HandledApi } from '@quorate/transport'
import { refusalOf, type ShardErrorCode } from '../errors.ts'
import { watchApi } from '../protocol/watch-api.ts'
import { WatchDriver, type WatchPorts } from './watch-driver.ts'
import { watchedPeers } from './watched-peers.ts'

interface PeerWatchPorts extends WatchPorts {
  /** This server's own, which its peers apply. */
  readonly peerTimeoutMs: number | undefined
}

/** Watches the next few servers, and lets them watch this one. */
export class PeerWatch {
  readonly handlers: readonly HandledApi[]
  readonly #ports: PeerWatchPorts
  readonly #stopping = new AbortController()
  /** By the peer's epoch. One that has ended stays, so that a peer which declines is not asked again. */
  readonly #drivers = new Map<number, WatchDriver>()
  readonly #running = new Set<Promise<void>>()
  readonly #refusers = new Set<string>()
  /** Each ends one held request. */
  readonly #holds = new Set<AbortController>()
  #broker: Broker | undefined
  #following: { close(): Promise<void> } | undefined

  constructor(ports: PeerWatchPorts) {
    this.#ports = ports
    this.handlers = [
      handle(watchApi, async ({ holdMs }, { signal }) => {
        if (holdMs > 0 && !this.#stopping.signal.aborted) await this.#hold(holdMs, signal)
        const brokerEpoch = this.#broker?.brokerEpoch
        if (brokerEpoch === undefined || this.#stopping.signal.aborted)
          throw refusalOf({ code: 'SHARD_UNAVAILABLE', message: 'the server is starting or closing' })
        return { brokerEpoch, peerTimeoutMs: ports.peerTimeoutMs ?? null }
      }),
    ]
  }

  start(broker: Broker): void {
    this.#broker = broker
    const { signal } = this.#stopping
    const reader: ChangeReader<Controller> = {
      name: 'peers of the server',
      read: ({ image, rows, reset }) => {
        const [changed] = reset ? [true] : rows.brokers
        if (changed !== undefined && !signal.aborted) this.#choosePeers(image, broker)
      },
    }
    // Until then, the store may be replaying the servers of the past. The broker reports why it never gets ready.
    broker.ready({ signal }).then(
      () => (this.#following = this.#ports.store.follow([reader], { readLog: false, signal })),
      () => undefined,
    )
  }

  /** Ends the watches, and refuses the held requests, for which a draining listener would wait. */
  stop(): void {
    this.#stopping.abort()
    for (const hold of this.#holds) hold.abort()
    for (const driver of this.#drivers.values()) driver.stop()
  }

  async close(): Promise<void> {
    this.stop()
    await this.#following?.close()
    await Promise.all(this.#running)
  }

  async #hold(holdMs: number, cancelled: AbortSignal): Promise<void> {
    const hold = new AbortController()
    cancelled.addEventListener('abort', () => hold.abort(), { once: true })
    this.#holds.add(hold)
    await sleep(this.#ports.clock, holdMs, hold.signal).catch(() => undefined)
    this.#holds.delete(hold)
  }

  #choosePeers(image: ControllerImage, broker: Broker): void {
    const peers = watchedPeers(image, broker.id)
    for (const [epoch, driver] of this.#drivers) {
      if (peers.some(({ peerEpoch }) => peerEpoch === epoch)) continue
      driver.stop()
      this.#drivers.delete(epoch)
    }
    for (const peer of peers.filter(({ peerEpoch }) => !this.#drivers.has(peerEpoch))) {
      const driver = new WatchDriver(
        { ...this.#ports, broker, onRefusal: (by, why) => this.#warnOnce(by, why) },
        peer,
      )
      this.#drivers.set(peer.peerEpoch, driver)
      const running: Promise<void> = driver
        .run()
        .catch((err: unknown) =>
          this.#ports.logger.error({ err }, `the watch of server ${peer.peerId} has failed`),
        )
        .finally(() => this.#running.delete(running))
      this.#running.add(running)
    }
  }

  #warnOnce(refuser: string, why: string): void {
    if (this.#refusers.has(refuser)) return
    this.#refusers.add(refuser)
    const code: ShardErrorCode = 'SHARD_PEER_WATCH_REFUSED'
    this.#ports.logger.warn(
      { code },
      `a dead server is replaced only when its session expires, because ${why}`,
    )
  }
}
