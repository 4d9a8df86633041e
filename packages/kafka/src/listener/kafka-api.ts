import type { KafkaApi, KafkaRequest, KafkaResponse, RequestHeader } from '@quorate/kafka-protocol/codec'
import type { Api, HandledApi, RpcContext } from '@quorate/transport'
import { limitErrorMessages, requestCost } from './request-cost.ts'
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
  /** @throws RPC_INVALID_REQUEST */
  readonly decode: () => unknown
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

/** A request that costs less has too few elements to repeat much. */
const repetitiveCost = 256 * 1024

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
  const admit = async (received: Received, context: RpcContext): Promise<unknown> => {
    const { header } = received
    const { cost, request = await decodeLater(received, cost) } = tryDecode(table, received)
    const response = await handler({ header, request: request as KafkaRequest<Table> }, context)
    if (cost >= repetitiveCost) limitErrorMessages(response)
    return response
  }
  return { api, handler: admit as HandledApi['handler'] }
}

/** Drops the decoded request if it has to wait, so that it waits as bytes. */
function tryDecode(
  table: KafkaApi,
  { header: { memory }, decode }: Received,
): { cost: number; request?: unknown } {
  const request = decode()
  const cost = requestCost(table, request)
  return !mustWaitForResponses(memory, cost) && memory.tryReserve(memory.budget.decoded, cost)
    ? { cost, request }
    : { cost }
}

async function decodeLater({ header: { memory }, decode }: Received, cost: number): Promise<unknown> {
  await memory.reserve(memory.budget.decoded, cost)
  if (mustWaitForResponses(memory, cost)) (await memory.budget.responses.acquire(1))?.resize(0)
  return decode()
}

/** A response is counted only once it exists, so a request that may get a large one waits while earlier ones exceed their share. */
function mustWaitForResponses({ budget: { responses } }: RequestMemory, cost: number): boolean {
  return cost >= repetitiveCost && responses.usedBytes > responses.maxBytes
}
