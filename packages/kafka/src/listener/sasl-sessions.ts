import { KafkaCode } from '@quorate/kafka-protocol'
import type { KafkaResponse } from '@quorate/kafka-protocol/codec'
import { SaslAuthenticate, SaslHandshake } from '@quorate/kafka-protocol/messages'
import { type HandledApi, type LogIn, type Peer, RpcError } from '@quorate/transport'
import { failure, statusOf } from '../failure.ts'
import { bind } from './kafka-api.ts'

/** A login between its handshake and its last token. */
interface Exchange {
  readonly mechanism: string
  readonly usesBareTokens: boolean
}

/** The limit of the RPC layer's own logins. */
const maxTokenBytes = 4_096

/** Tracks the SASL exchange of each connection. The RPC layer verifies the credentials and stores the principal. */
export class SaslSessions {
  readonly #mechanisms: readonly string[]
  readonly #states = new WeakMap<Peer, Exchange | 'failed'>()

  constructor(mechanisms: readonly string[]) {
    this.#mechanisms = mechanisms
  }

  expectsBareToken(peer: Peer): boolean {
    const state = this.#states.get(peer)
    return typeof state === 'object' && state.usesBareTokens
  }

  /** @throws RPC_NOT_AUTHENTICATED for any request after a failed login, or one that interrupts a login */
  assertExpected(peer: Peer, apiKey: number): void {
    const state = this.#states.get(peer)
    if (state === undefined || (state !== 'failed' && apiKey === SaslAuthenticate.key)) return
    const when = state === 'failed' ? 'after a failed login' : 'during a login'
    throw new RpcError('RPC_NOT_AUTHENTICATED', `the client sent a request with API key ${apiKey} ${when}`)
  }

  apis(logIn: LogIn | undefined): readonly HandledApi[] {
    return [
      bind(SaslHandshake, ({ header, request: { mechanism } }, { peer }) => {
        // kafkajs looks for its mechanism in the list even after a success.
        const mechanisms = this.#mechanisms
        if (mechanisms.length === 0) return { errorCode: KafkaCode.ILLEGAL_SASL_STATE }
        if (!mechanisms.includes(mechanism))
          return { errorCode: KafkaCode.UNSUPPORTED_SASL_MECHANISM, mechanisms }
        this.#states.set(peer, { mechanism, usesBareTokens: header.version === 0 })
        return { mechanisms }
      }),
      bind(SaslAuthenticate, ({ request }, { peer }) => {
        const exchange = this.#states.get(peer)
        if (logIn !== undefined && typeof exchange === 'object')
          return this.#step(logIn, peer, exchange, request.authBytes)
        return statusOf(
          failure('ILLEGAL_SASL_STATE', 'SaslAuthenticate must follow a successful SaslHandshake'),
        )
      }),
    ]
  }

  async #step(
    logIn: LogIn,
    peer: Peer,
    { mechanism, usesBareTokens }: Exchange,
    token: Uint8Array,
  ): Promise<KafkaResponse<typeof SaslAuthenticate>> {
    if (token.length > maxTokenBytes)
      throw new RpcError(
        'RPC_INVALID_REQUEST',
        `a SASL token of ${token.length} bytes exceeds ${maxTokenBytes}`,
      )
    try {
      const { message, isOver, lifetimeMs = 0 } = await logIn({ mechanism, message: token }, peer)
      if (isOver) this.#states.delete(peer)
      return {
        errorMessage: null,
        authBytes: message,
        sessionLifetimeMs: lifetimeMs === Infinity ? 0 : lifetimeMs,
      }
    } catch (error) {
      this.#states.set(peer, 'failed')
      // Clients treat SASL_AUTHENTICATION_FAILED as fatal, and retry after a closed connection.
      if (usesBareTokens || !(error instanceof RpcError) || error.retriable) throw error
      return statusOf(failure('SASL_AUTHENTICATION_FAILED', error.message))
    }
  }
}
