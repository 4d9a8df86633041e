import { KafkaProtocolError } from '../protocol-error.ts'
import { dialectOf, type KafkaApi, type KafkaRequest, type KafkaResponse } from './api.ts'
import { struct } from './composites.ts'
import type { Decoded, Encodable } from './field.ts'
import { int16, int32, string } from './primitives.ts'
import { type Dialect, Reader } from './reader.ts'
import { Writer } from './writer.ts'

/** The part of a request that is the same in every API and version. */
export interface RequestHeader {
  readonly apiKey: number
  readonly version: number
  readonly correlationId: number
  readonly clientId: string | null
  /** The bytes after these fields. */
  readonly rest: Uint8Array
}

const headerFields = struct({
  apiKey: int16,
  version: int16,
  correlationId: int32,
  clientId: string.nullable(),
})
/** The client id has a 16-bit length even in flexible versions. */
const headerDialect: Dialect = { version: 0, isFlexible: false }
const apiVersionsKey = 18

/** Reads the header of a request frame, given without its size prefix. @throws INVALID_REQUEST */
export function decodeRequestHeader(frame: Uint8Array): RequestHeader {
  const reader = new Reader(frame, headerDialect, 0)
  const { apiKey, version, correlationId, clientId } = headerFields.read(reader)
  return { apiKey, version, correlationId, clientId, rest: reader.buffer.subarray(reader.position) }
}

/**
 * Decodes the request that follows `header`. Byte arrays are views of the frame.
 *
 * @param maxElements - limit for the elements of all arrays together
 * @param maxTextBytes - limit for the bytes of all strings together
 * @throws INVALID_REQUEST, UNSUPPORTED_VERSION
 */
export function decodeRequest<Api extends KafkaApi>(
  api: Api,
  header: RequestHeader,
  maxElements = 100_000,
  maxTextBytes = Infinity,
): KafkaRequest<Api> {
  const reader = new Reader(header.rest, supportedDialect(api, header.version), maxElements, maxTextBytes)
  if (reader.dialect.isFlexible) reader.taggedFields()
  return api.request.read(reader) as KafkaRequest<Api>
}

/**
 * Encodes a response frame, without its size prefix. Large byte arrays are referenced, not copied.
 *
 * @throws UNSUPPORTED_VERSION; RangeError if a value does not fit its type
 */
export function encodeResponse<Api extends KafkaApi>(
  api: Api,
  { version, correlationId }: Pick<RequestHeader, 'correlationId' | 'version'>,
  response: KafkaResponse<Api>,
): Uint8Array[] {
  const writer = new Writer(supportedDialect(api, version))
  int32.write(writer, correlationId)
  if (hasResponseTags(api, writer.dialect)) writer.unsignedVarint(0)
  api.response.write(writer, response)
  return writer.finish()
}

/** Encodes a request frame, without its size prefix. @throws as {@link encodeResponse} */
export function encodeRequest<Api extends KafkaApi>(
  api: Api,
  header: Pick<RequestHeader, 'clientId' | 'correlationId' | 'version'>,
  request: Encodable<Api['request']>,
): Buffer {
  const writer = new Writer(supportedDialect(api, header.version))
  writer.bytes(headerFields.encode({ ...header, apiKey: api.key }, headerDialect))
  if (writer.dialect.isFlexible) writer.unsignedVarint(0)
  api.request.write(writer, request)
  return Buffer.concat(writer.finish())
}

/** Decodes a response frame, given without its size prefix. @throws INVALID_REQUEST, UNSUPPORTED_VERSION */
export function decodeResponse<Api extends KafkaApi>(
  api: Api,
  version: number,
  frame: Uint8Array,
): { readonly correlationId: number; readonly response: Decoded<Api['response']> } {
  const reader = new Reader(frame, supportedDialect(api, version), frame.length)
  const correlationId = int32.read(reader)
  if (hasResponseTags(api, reader.dialect)) reader.taggedFields()
  return { correlationId, response: api.response.read(reader) as Decoded<Api['response']> }
}

/** A client must be able to read the ApiVersions header before it knows which versions the broker supports. */
function hasResponseTags({ key }: KafkaApi, { isFlexible }: Dialect): boolean {
  return isFlexible && key !== apiVersionsKey
}

function supportedDialect(api: KafkaApi, version: number): Dialect {
  const [min, max] = api.versions
  if (version >= min && version <= max) return dialectOf(api, version)
  throw new KafkaProtocolError(
    'UNSUPPORTED_VERSION',
    `${api.name} version ${version} is not supported; use ${min} to ${max}`,
  )
}
