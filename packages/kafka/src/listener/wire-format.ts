import { withoutStack } from '@quorate/base/internal'
import { KafkaProtocolError } from '@quorate/kafka-protocol'
import {
  decodeRequest,
  decodeRequestHeader,
  encodeResponse,
  type KafkaApi,
} from '@quorate/kafka-protocol/codec'
import { ApiVersions, Produce, SaslAuthenticate } from '@quorate/kafka-protocol/messages'
import { RpcError, type WireFormat } from '@quorate/transport'
import { apiVersions, type Features } from './api-versions.ts'
import type { ClientLimits } from './client-limits.ts'
import type { Header, Received, ServedApi } from './kafka-api.ts'
import { SaslSessions } from './sasl-sessions.ts'

/** What a listener tells clients before they have authenticated. */
export interface FormatOptions extends Pick<ClientLimits, 'admission' | 'requestOf'> {
  /** Names of the enabled SASL mechanisms. */
  readonly mechanisms: readonly string[]
  readonly features: () => Features
}

/** Limits for one request. They bound the heap that decoding it takes. */
const maxElements = 100_000
const maxTextBytes = 8 * 1024 * 1024
/** Only records can usefully be larger. Other byte fields are copied on their way to the coordinator or the controller. */
const maxBytesWithoutRecords = 16 * 1024 * 1024

/** Kafka's protocol as a wire format of the RPC layer. It has no generic error response, so every refusal closes the connection. */
export function kafkaFormat({
  mechanisms,
  features,
  admission,
  requestOf,
}: FormatOptions): WireFormat<Header> {
  const sasl = new SaslSessions(mechanisms)
  const tables = new Map<number, KafkaApi>()
  return {
    isOrdered: true,
    openApis: (served, logIn) => [apiVersions(served, features), ...sasl.apis(logIn)],
    readHeader(frame, peer) {
      const memory = requestOf(peer)
      if (sasl.expectsBareToken(peer)) return { ...bareTokenHeader(frame), memory }
      const header = parse(() => decodeRequestHeader(frame))
      sasl.assertExpected(peer, header.apiKey)
      const isTooNew = header.apiKey === ApiVersions.key && header.version > ApiVersions.versions[1]
      return isTooNew ? { ...header, memory, version: 0, isTooNew } : { ...header, memory }
    },
    readBody(frame, header, api): Received {
      const { table } = api as ServedApi
      tables.set(table.key, table)
      if (table !== Produce && frame.length > maxBytesWithoutRecords)
        throw new RpcError(
          'RPC_INVALID_REQUEST',
          `${table.name}: the request exceeds ${maxBytesWithoutRecords} bytes`,
        )
      const decode = (): unknown =>
        header.isBareToken
          ? { authBytes: frame }
          : parse(() => decodeRequest(table, header, maxElements, maxTextBytes), table.name)
      return {
        header,
        admit: () => admission.admit({ table, decode, memory: header.memory, frameBytes: frame.length }),
      }
    },
    writeAnswer(response, header) {
      if (response === undefined) return []
      if (header.isBareToken) return (response as { readonly authBytes: Uint8Array }).authBytes
      return encodeResponse(tables.get(header.apiKey)!, header, response)
    },
    writeRefusal: () => undefined,
  }
}

function bareTokenHeader(rest: Uint8Array): Omit<Header, 'memory'> {
  return {
    apiKey: SaslAuthenticate.key,
    version: 0,
    correlationId: 0,
    clientId: null,
    rest,
    isBareToken: true,
  }
}

function parse<Value>(decode: () => Value, what = 'request header'): Value {
  try {
    return withoutStack(decode)
  } catch (error) {
    if (!(error instanceof KafkaProtocolError)) throw error
    throw withoutStack(() => new RpcError('RPC_INVALID_REQUEST', `${what}: ${error.message}`))
  }
}
