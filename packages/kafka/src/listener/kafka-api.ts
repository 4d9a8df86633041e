import type { KafkaApi, KafkaRequest, KafkaResponse, RequestHeader } from '@quorate/kafka-protocol/codec'
import type { Api, HandledApi, RpcContext } from '@quorate/transport'
import type { Admitted } from './admission.ts'
import { largeCost, limitErrorMessages } from './request-cost.ts'
import type { RequestMemory } from './request-memory.ts'

/** A request header as the wire format reads it. */
export interface Header extends RequestHeader {
  readonly memory: RequestMemory
  /** A SASL token without Kafka's envelope, as sent after SaslHandshake v0. */
  readonly isBareToken?: boolean
  /** An ApiVersions request that is newer than this broker supports. It is treated as version 0. */
  readonly isTooNew?: boolean
}

/** An API of the RPC layer whose bodies are encoded from a Kafka message table. */
export interface ServedApi extends Api {
  readonly table: KafkaApi
}

/** What the wire format makes of a request. */
export interface Received {
  readonly header: Header
  /** Decodes the request. @throws RPC_INVALID_REQUEST */
  readonly admit: () => Promise<Admitted>
}

/** What a handler receives. */
export interface Decoded<Table extends KafkaApi = KafkaApi> {
  readonly header: Header
  readonly request: KafkaRequest<Table>
}

/** What a handler returns: a response, or `undefined` to send none. */
export type Outcome<Table extends KafkaApi> =
  | KafkaResponse<Table>
  | undefined
  | Promise<KafkaResponse<Table> | undefined>

/** The message table has validated the body already. */
const unchecked = (body: unknown): unknown => body

/** Binds a handler to every version of a message table. The handler starts once there is memory for the decoded request. */
export function bind<Table extends KafkaApi>(
  table: Table,
  handler: (decoded: Decoded<Table>, context: RpcContext) => Outcome<Table>,
): HandledApi {
  const { key, name, versions } = table
  const [minVersion, maxVersion] = versions
  const formats = Array.from({ length: maxVersion - minVersion + 1 }, () => ({
    request: unchecked,
    response: unchecked,
  }))
  const api: ServedApi = { key, name, minVersion, versions: formats, table }
  const admitted = async ({ header, admit }: Received, context: RpcContext): Promise<unknown> => {
    const { cost, request } = await admit()
    const response = await handler({ header, request: request as KafkaRequest<Table> }, context)
    // A Fetch response has no messages.
    if (cost >= largeCost && name !== 'Fetch') limitErrorMessages(response)
    return response
  }
  return { api, handler: admitted as HandledApi['handler'] }
}
