/**
 * The table-driven codec behind `@quorate/kafka-protocol/messages`: request and response frames, and field types.
 *
 * @packageDocumentation
 */
export type { KafkaApi, KafkaRequest, KafkaResponse } from './api.ts'
export type { DecodedStruct, EncodableStruct, Fields, Struct } from './composites.ts'
export type { Decoded, Encodable, Field } from './field.ts'
export {
  decodeRequest,
  decodeRequestHeader,
  decodeResponse,
  encodeRequest,
  encodeResponse,
} from './frames.ts'
export type { RequestHeader } from './frames.ts'
