import { readFileSync } from 'node:fs'
import { connect, isIP, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { errorCode, systemClock } from '@quorate/base'
import { kafkaCodeName } from '@quorate/kafka-protocol'
import {
  type Decoded,
  decodeResponse,
  type Encodable,
  encodeRequest,
  type KafkaApi,
} from '@quorate/kafka-protocol/codec'
import { SaslAuthenticate, SaslHandshake } from '@quorate/kafka-protocol/messages'
import type { Address, LoginCredentials } from '@quorate/transport'
import { withAnchors } from '@quorate/transport-tcp/internal'
import { splitAddress } from '../config/address.ts'
import { RefusedError, ServerError } from '../errors.ts'
import type { ClientSettings } from './cluster-access.ts'

const maxResponseBytes = 100 * 1024 * 1024
const timeoutMs = 10_000

/** @throws RefusedError with Kafka's name for `code`, unless it is 0 */
export function assertNoError(code: number, what: string): void {
  if (code !== 0) throw new RefusedError(kafkaCodeName(code), what)
}

/** A connection to a Kafka listener. Requests run one after another, in the newest version of each API. */
export class KafkaConnection {
  readonly #address: Address
  readonly #socket: Socket
  readonly #chunks: AsyncIterator<Buffer>
  #previous: Promise<unknown> = Promise.resolve()
  #correlationId = 0

  /** Connects and logs in in the background. The first request reports a failure. */
  constructor(address: Address, { tls, credentials }: ClientSettings) {
    const { host, port } = splitAddress(address)
    const read = (path: string | undefined) => (path === undefined ? undefined : readFileSync(path))
    this.#address = address
    this.#socket =
      tls === undefined
        ? connect({ host, port })
        : connectTls({
            host,
            port,
            ...(isIP(host) === 0 && { servername: host }),
            ca:
              tls.authorities === undefined ? undefined : withAnchors(readFileSync(tls.authorities, 'utf8')),
            cert: read(tls.certificate),
            key: read(tls.key),
            passphrase: tls.keyPassword,
            // Otherwise NODE_TLS_REJECT_UNAUTHORIZED=0 would let any host pose as a broker.
            rejectUnauthorized: true,
          })
    // The next read reports the error.
    this.#socket.on('error', () => undefined)
    this.#chunks = this.#socket[Symbol.asyncIterator]() as AsyncIterator<Buffer>
    if (credentials !== undefined) this.#previous = this.#logIn(credentials)
  }

  /** @throws KAFKA_UNREACHABLE; RefusedError if the login failed. Later requests then fail in the same way */
  request<Api extends KafkaApi>(
    api: Api,
    body: Encodable<Api['request']>,
  ): Promise<Decoded<Api['response']>> {
    const response = this.#previous.then(() => this.#exchange(api, body))
    this.#previous = response
    return response
  }

  close(): void {
    this.#socket.destroy()
  }

  async #logIn({ mechanism, begin }: LoginCredentials): Promise<void> {
    const handshake = await this.#exchange(SaslHandshake, { mechanism })
    const enabled = handshake.mechanisms.join(', ') || 'none'
    assertNoError(handshake.errorCode, `${this.#address} does not accept ${mechanism} (enabled: ${enabled})`)
    const step = begin()
    for (let authBytes = await step(undefined); authBytes !== undefined;) {
      const response = await this.#exchange(SaslAuthenticate, { authBytes })
      assertNoError(response.errorCode, `the login at ${this.#address} failed`)
      authBytes = await step(response.authBytes)
    }
  }

  async #exchange<Api extends KafkaApi>(
    api: Api,
    body: Encodable<Api['request']>,
  ): Promise<Decoded<Api['response']>> {
    const header = { version: api.versions[1], correlationId: this.#correlationId++, clientId: 'quorate' }
    const frame = encodeRequest(api, header, body)
    const size = Buffer.alloc(4)
    size.writeInt32BE(frame.length)
    const cancel = systemClock.setTimer(timeoutMs, () =>
      this.#socket.destroy(new Error(`no response within ${timeoutMs / 1000} s`)),
    )
    try {
      this.#socket.write(Buffer.concat([size, frame]))
      const { correlationId, response } = decodeResponse(api, header.version, await this.#readFrame())
      if (correlationId === header.correlationId) return response
      throw new Error('the response belongs to another request')
    } catch (cause) {
      this.close()
      throw new ServerError(
        'KAFKA_UNREACHABLE',
        `${api.name} request to ${this.#address} failed: ${(cause as Error).message || errorCode(cause)}`,
        'Check that the address is the Kafka listener of a running broker, and the TLS and login settings',
        { cause },
      )
    } finally {
      cancel()
    }
  }

  async #readFrame(): Promise<Buffer> {
    const chunks: Buffer[] = []
    let size: number | undefined
    for (let length = 0; size === undefined || length < 4 + size;) {
      const chunk = await this.#chunks.next()
      if (chunk.done === true) throw new Error('the connection was closed')
      chunks.push(chunk.value)
      length += chunk.value.length
      if (length >= 4) size ??= Buffer.concat(chunks, 4).readUInt32BE()
      if ((size ?? 0) > maxResponseBytes) throw new Error("the response is not in Kafka's protocol")
    }
    return Buffer.concat(chunks).subarray(4, 4 + size)
  }
}
