import { sleep } from '@quorate/base'
import type { KafkaCodeName } from '@quorate/kafka-protocol'
import { codeOf, type Failure, failure, isFailure } from './failure.ts'
import type { FetchRequest } from './fetch-sessions/fetch-session.ts'
import type { Call, Handler, Services } from './handlers/handler.ts'
import { ClientAccess } from './security/access.ts'

/** What happens to one request in place of its normal handling. */
interface RequestFault {
  /** The request is not executed, and its items get this error. */
  readonly error?: KafkaCodeName | undefined
  /** Only this topic's items get the error; the others are executed. */
  readonly topic?: string | undefined
  /** Milliseconds to wait first. */
  readonly delayMs?: number | undefined
}

/**
 * For tests of clients: chooses the fault of a request, if any. It is not called for ApiVersions and SASL.
 *
 * @param api - the API's name, such as `Produce`
 * @param namesTopic - whether the request names a topic, by name or id or through its fetch session, or asks for the metadata of all topics
 *
 * @internal
 */
export type FaultInjector = (api: string, namesTopic: (topic: string) => boolean) => RequestFault | undefined

/** The fields in which requests name a topic. */
const topicFields = new Set(['name', 'resourceName', 'topic', 'topicId', 'topicNames'])
/** These refuse no client, so the error cannot take the path of a denial. */
const openApis = new Set(['DescribeCluster', 'ListGroups', 'ListTransactions'])

/**
 * Wraps a handler so that `inject` can delay its requests or make them fail.
 *
 * An error takes the path of an ACL denial. Every handler reports that in its own response format, and executes nothing for it.
 */
export function withFaults(handler: Handler, inject: FaultInjector): Handler {
  const { table } = handler
  const handle = async (request: { readonly topics?: unknown }, call: Call, services: Services) => {
    const { topics } = services.store.image
    const listsAll = listsAllTopics(table.name, request.topics, call.version)
    const fetch = table.name === 'Fetch' ? (request as FetchRequest) : undefined
    const session = fetch && services.fetchSessions.find(fetch, call)
    // Such a response has no partitions, so it would use up a fault without showing it.
    if (isFailure(session)) return handler.handle(request, call, services)
    const subject = (): unknown => (fetch ? [fetch.topics, session?.topicsKeptBy(fetch)] : request)
    const namesTopic = (name: string): boolean =>
      listsAll || mentions(subject(), [name, ...Array.from(topics.where({ name }), ({ topicId }) => topicId)])
    const { error, topic, delayMs = 0 } = inject(table.name, namesTopic) ?? {}
    if (delayMs > 0) await sleep(services.clock, delayMs, call.signal)
    if (error === undefined) return handler.handle(request, call, services)
    session?.makeAllDue()
    const injected = failure(error, 'this error was injected')
    if (openApis.has(table.name)) return { errorCode: codeOf(injected) }
    // A listing omits a denied topic, but reports an error for one that the client names.
    const visible = (): readonly object[] =>
      Array.from(topics, ({ name }) => ({ name })).filter(({ name }) =>
        call.access.allows('describe', 'topic', name),
      )
    const named = listsAll ? { ...request, topics: visible() } : request
    const access = new FailingAccess(call.access, injected, topic)
    return handler.handle(named, { ...call, signal: call.signal, access, hasInjectedError: true }, services)
  }
  return { table, handle }
}

function listsAllTopics(api: string, topics: unknown, version: number): boolean {
  const isEmpty = Array.isArray(topics) && topics.length === 0
  return api === 'Metadata'
    ? topics === null || (isEmpty && version === 0)
    : api === 'DescribeTopicPartitions' && isEmpty
}

function mentions(value: unknown, names: readonly string[], field = ''): boolean {
  if (typeof value === 'string') return topicFields.has(field) && names.includes(value)
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false
  return Object.entries(value).some(([key, inner]) =>
    mentions(inner, names, Array.isArray(value) ? field : key),
  )
}

/** Denies one topic, or everything, with the injected error. A real denial takes precedence. */
class FailingAccess extends ClientAccess {
  readonly #real: ClientAccess
  readonly #failure: Failure
  readonly #topic: string | undefined

  constructor(real: ClientAccess, injected: Failure, topic: string | undefined) {
    super(undefined, { api: '', principal: '', remoteAddress: '' })
    this.#real = real
    this.#failure = injected
    this.#topic = topic
  }

  override denial(...need: Parameters<ClientAccess['denial']>): Failure | undefined {
    const [operation, resourceType, name] = need
    const isCovered =
      resourceType === 'topic' && coversTopics(operation) && this.#real.allows(operation, 'cluster')
    const isHit = this.#topic === undefined || (resourceType === 'topic' && name === this.#topic)
    return (isCovered ? undefined : this.#real.denial(...need)) ?? (isHit ? this.#failure : undefined)
  }

  /** A permission on the cluster would let a handler skip the check of each topic. */
  override allows(...need: Parameters<ClientAccess['allows']>): boolean {
    return !(need[1] === 'cluster' && coversTopics(need[0])) && this.#real.allows(...need)
  }

  override allowsSomewhere(): boolean {
    return false
  }
}

function coversTopics(operation: string): boolean {
  return operation === 'create' || operation === 'delete'
}
