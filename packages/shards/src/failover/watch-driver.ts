import { backoffMs, type Clock, errorCode, type Logger, type Random, sleep } from '@quorate/base'
import { errorMessage, raceSignal } from '@quorate/base/internal'
import type { Broker, ControllerChannel } from '@quorate/broker'
import { Refusal } from '@quorate/store'
import { type LoginCredentials, rpcClient, type RpcClient, type Transport } from '@quorate/transport'
import { watchApi } from '../protocol/watch-api.ts'
import { firstStep, step, type WatchAction, type WatchEvent } from './watch.ts'
import type { Peer } from './watched-peers.ts'

export interface WatchPorts {
  readonly store: Pick<ControllerChannel, 'attempt' | 'follow'>
  readonly transport: Transport
  readonly credentials: LoginCredentials | undefined
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

interface DriverPorts extends WatchPorts {
  readonly broker: Pick<Broker, 'brokerEpoch' | 'id'>
  /** Says that the session applies, because a peer or the controller refuses. */
  readonly onRefusal: (by: 'controller' | 'peer', message: string) => void
}

const minBackoffMs = 5

/** Performs the actions of one peer's watch. */
export class WatchDriver {
  readonly #ports: DriverPorts
  readonly #peer: Peer
  readonly #stopping = new AbortController()
  #client: RpcClient | undefined
  #closed: Promise<unknown> = Promise.resolve()

  constructor(ports: DriverPorts, peer: Peer) {
    this.#ports = ports
    this.#peer = peer
  }

  /** Resolves when the watch has ended, and its connection is closed. */
  async run(): Promise<void> {
    const { signal } = this.#stopping
    try {
      for (let { watch, action } = firstStep; action.type !== 'end' && !signal.aborted;) {
        const event = await this.#perform(action)
        ;({ watch, action } = step(watch, { ...event, nowMs: this.#ports.clock.now() }))
      }
    } catch (error) {
      if (!signal.aborted) throw error
    } finally {
      await this.#disconnect()
    }
  }

  stop(): void {
    this.#stopping.abort()
  }

  async #perform(action: Exclude<WatchAction, { type: 'end' }>): Promise<WatchEvent> {
    if (action.type === 'ask') return this.#ask(action.holdMs, action.timeoutMs)
    if (action.type === 'report') return this.#report(action.prompt)
    const { clock, random } = this.#ports
    const delayMs =
      action.type === 'wait'
        ? action.delayMs
        : backoffMs(action.attempts, random, { minMs: minBackoffMs, maxMs: action.maxMs })
    await sleep(clock, delayMs, this.#stopping.signal)
    return { type: 'wait-over' }
  }

  async #ask(holdMs: number, timeoutMs: number): Promise<WatchEvent> {
    const { transport, credentials, clock, random, logger, onRefusal } = this.#ports
    const { peerId, peerEpoch, address } = this.#peer
    const { signal } = this.#stopping
    this.#client ??= rpcClient({ transport, address, clock, random, ...(credentials && { credentials }) })
    try {
      const { brokerEpoch, peerTimeoutMs } = await this.#client.request(
        watchApi,
        { holdMs },
        { timeoutMs, signal },
      )
      if (brokerEpoch !== peerEpoch) throw new Error(`the server at ${address} has another epoch`)
      return { type: 'responded', peerTimeoutMs }
    } catch (err) {
      signal.throwIfAborted()
      const code = errorCode(err)
      logger.debug({ peerId, code, err }, `cannot watch server ${peerId}`)
      // During its own backoff, the client would repeat this error without a new attempt.
      void this.#disconnect()
      // A login that has expired is renewed on the next connection.
      const isDenied =
        code === 'RPC_NOT_AUTHORIZED' || (code === 'RPC_NOT_AUTHENTICATED' && credentials === undefined)
      if (isDenied)
        onRefusal(
          'peer',
          `server ${peerId} denies the request WatchServer, which needs clusterAction: ${errorMessage(err)}`,
        )
      if (isDenied || code === 'RPC_UNKNOWN_API') return { type: 'declined' }
      return { type: code === 'TRANSPORT_REFUSED' ? 'refused' : 'failed' }
    }
  }

  async #report(prompt: number | undefined): Promise<WatchEvent> {
    const { store, broker, logger, onRefusal } = this.#ports
    const { peerId, peerEpoch } = this.#peer
    const { id: brokerId, brokerEpoch } = broker
    const { signal } = this.#stopping
    if (brokerEpoch === undefined) return { type: 'report-failed' }
    try {
      if (store.attempt.reportUnreachable === undefined) {
        onRefusal('controller', "this server's store lacks the command reportUnreachable")
        return { type: 'report-ended' }
      }
      const report = { brokerId, brokerEpoch, peerId, peerEpoch, ...(prompt !== undefined && { prompt }) }
      const result = await raceSignal(store.attempt.reportUnreachable(report), signal)
      if (result instanceof Refusal) throw result
      return result.prompt === undefined
        ? { type: 'report-ended' }
        : { type: 'prompted', prompt: result.prompt }
    } catch (err) {
      signal.throwIfAborted()
      const code = errorCode(err)
      if (isTurnedAway(err)) {
        const remedy = 'allow that command wherever heartbeat is allowed'
        onRefusal('controller', `the controller refuses reportUnreachable (${errorMessage(err)}); ${remedy}`)
        return { type: 'report-ended' }
      }
      // The broker warns of an absent controller and of a lost registration.
      logger.debug({ peerId, code, err }, `cannot report server ${peerId}, retrying`)
      return { type: 'report-failed' }
    }
  }

  /** Resolves when this and all earlier connections are closed. */
  #disconnect(): Promise<unknown> {
    const closed = this.#client
      ?.close()
      .catch((err: unknown) => this.#ports.logger.warn({ err }, 'cannot close a connection'))
    this.#client = undefined
    return (this.#closed = this.#closed.then(() => closed))
  }
}

/** Whether the controller denies the command. */
function isTurnedAway(error: unknown): boolean {
  const code = errorCode(error)
  // A `commandNeeds` that throws for a command which it does not know fails the command.
  return code === 'STORE_COMMAND_FAILED' || code === 'STORE_NOT_AUTHORIZED'
}
