import { type Clock, errorCode, type Logger } from '@quorate/base'
import type { NodeId } from '@quorate/raft'
import { connectStore, type StoreClient } from '@quorate/store'
import type { Transport } from '@quorate/transport'
import { networkTransport } from '../machine/network-transport.ts'
import { type Journal, journal } from './definition.ts'
import { clusterId, type Site } from './site.ts'

/** A process with one client. It counts the requests and the timers of that client alone. */
export class ClientProcess {
  readonly id: NodeId
  readonly peerIds: readonly NodeId[]
  readonly client: StoreClient<Journal>
  /** For the program around the client. */
  readonly ports: { readonly clock: Clock; readonly logger: Logger; readonly random: () => number }
  /** Requests and attempts to connect. */
  sent = 0
  /** When the client last warned that its reads go back. */
  warnedMs = -Infinity
  isClosed = false
  readonly #site: Site
  readonly #timers = new Set<object>()

  constructor(site: Site, id: NodeId, peerIds: readonly NodeId[]) {
    const ports = site.portsOf(id, (code) => {
      if (code === 'STORE_NODE_BEHIND') this.warnedMs = site.time.nowMs
    })
    const inner = networkTransport(
      site.network.channel(id, ports.clock, 'rpc'),
      ports.clock,
      () => (this.sent += 1),
    )
    const transport: Transport = {
      listen: (...listener) => inner.listen(...listener),
      connect: (address, options) => {
        this.sent += 1
        return inner.connect(address, options)
      },
    }
    const clock = this.#counting(ports.clock)
    this.id = id
    this.peerIds = peerIds
    this.ports = ports
    this.#site = site
    this.client = connectStore(journal, { ...ports, clock, transport, clusterId, peers: peerIds.map(String) })
  }

  /** Checks an error of one of the client's calls, and returns it. */
  checked(error: unknown): unknown {
    this.#site.expect(
      this.isClosed || errorCode(error) !== 'STORE_CLOSED',
      'an open client never gets STORE_CLOSED',
      () => `client ${this.id}: ${String(error)}`,
    )
    return error
  }

  /** Closes the client, and checks that it stays quiet. */
  async close(): Promise<void> {
    if (this.isClosed) return
    const site = this.#site
    const rule = 'a closed client sends nothing and keeps no timer'
    this.isClosed = true
    site.trace(this.id, 'close')
    await this.client.close()
    const { sent } = this
    site.time.setTimer(0, () =>
      site.expect(this.#timers.size === 0, rule, () => `client ${this.id} has ${this.#timers.size} timers`),
    )
    site.time.setTimer(1_500, () => {
      site.expect(this.sent === sent, rule, () => `client ${this.id} has sent ${this.sent - sent} requests`)
      site.reach.closedClientsChecked += 1
    })
  }

  #counting(clock: Clock): Clock {
    return {
      now: () => clock.now(),
      wallTime: () => clock.wallTime(),
      setTimer: (delayMs, callback) => {
        const timer = {}
        this.#timers.add(timer)
        const cancel = clock.setTimer(delayMs, () => {
          this.#timers.delete(timer)
          callback()
        })
        return () => {
          this.#timers.delete(timer)
          cancel()
        }
      },
    }
  }
}
