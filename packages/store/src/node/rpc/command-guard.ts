import { clusterAction } from '@quorate/raft-rpc'
import { type Need, RpcError } from '@quorate/transport'
import { missingNeed } from '@quorate/transport/internal'
import { StoreError } from '../../errors.ts'
import type { Asker } from '../../protocol/asker.ts'
import { type CommandRequest, failure, notLeader, type Reply } from '../../protocol/reply.ts'
import type { StoreAuthorization } from '../../protocol/store-authorization.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { Needs } from './needs.ts'
import { withoutOtherKey } from '../../state-machine/image/unique-values.ts'

/** States the permissions that a kind of request requires. */
export interface Guarded {
  /** All of them are required. @throws STORE_NOT_AUTHORIZED if none would do */
  readonly needs: (request: CommandRequest, needs: Needs) => readonly Need[]
  /** The name that the authorization and the audit log get. @default that of the request */
  readonly api?: string
}

const ofDefinition: Guarded = { needs: (request, needs) => needs.ofCommand(request) }
const ofForwarder: Guarded['needs'] = () => [clusterAction]

/** Authorizes commands and reads. */
export class CommandGuard {
  readonly #engine: Pick<Machine, 'decodeInput' | 'events'>
  readonly #authorization: StoreAuthorization

  constructor(engine: Pick<Machine, 'decodeInput' | 'events'>, authorization: StoreAuthorization) {
    this.#engine = engine
    this.#authorization = authorization
  }

  /**
   * The reply to a denied request; nothing if it is allowed. A node that forwards for a client needs `clusterAction`, and then
   * the client is authorized.
   *
   * @param asker - the sender; undefined for this process itself
   * @param kind - @default a command of the definition
   */
  refusal(
    request: CommandRequest,
    asker: Asker | undefined,
    kind: Guarded = ofDefinition,
  ): Reply | undefined {
    const { command, onBehalfOf } = request
    const { needs, api = command } = kind
    try {
      if (asker !== undefined)
        this.#assertAllowed(request, asker, api, onBehalfOf === undefined ? needs : ofForwarder)
      if (onBehalfOf !== undefined) this.#assertAllowed(request, onBehalfOf, api, needs)
      return undefined
    } catch (error) {
      // A caller that cannot be authorized yet retries.
      return error instanceof RpcError && error.retriable ? notLeader : failure(api, error)
    }
  }

  /** The same for a command. If a rule throws, any code but a denial's would tell the caller that its earlier attempts have failed too. */
  commandRefusal(request: CommandRequest, asker: Asker | undefined, kind?: Guarded): Reply | undefined {
    const reply = this.refusal(request, asker, kind)
    return reply?.kind === 'failed' && !reply.code.startsWith('STORE_INPUT_')
      ? { ...reply, code: 'STORE_NOT_AUTHORIZED' }
      : reply
  }

  /** `reply` as its caller may see it. The other row of a unique violation may be another tenant's. */
  redacted(reply: Reply, request: CommandRequest, asker: Asker | undefined): Reply {
    if (
      reply.kind !== 'failed' ||
      reply.code !== 'STORE_UNIQUE_VIOLATION' ||
      this.#isFromNode(request, asker)
    )
      return reply
    const message = withoutOtherKey(reply.message)
    const { key: _, ...details } =
      reply.cause instanceof StoreError ? reply.cause.details : { key: undefined }
    return { ...reply, message, cause: new StoreError(reply.code, message, details) }
  }

  /** Only its rights tell a follower's own call from that of a client at the nodes' address. */
  #isFromNode({ command: api, onBehalfOf }: CommandRequest, asker: Asker | undefined): boolean {
    if (onBehalfOf !== undefined || asker?.reachedAt !== undefined) return false
    if (asker === undefined) return true
    // The caller has not asked for this right, so the audit log gets no refusal.
    const { isAllowed } = this.#authorization
    try {
      return missingNeed({ isAllowed }, { ...asker, api }, [clusterAction]) === undefined
    } catch {
      // A rule that throws allows nothing.
      return false
    }
  }

  /** @throws STORE_NOT_AUTHORIZED */
  #assertAllowed(request: CommandRequest, asker: Asker, api: string, needsOf: Guarded['needs']): void {
    const { principal, remoteAddress } = asker
    const who = { principal, remoteAddress, api }
    const needs = needsOf(request, new Needs(this.#engine, this.#authorization, who))
    const missing = missingNeed(this.#authorization, who, needs)
    if (missing === undefined) return
    const { operation, resourceType } = missing
    // The name of the resource is left out, because the caller may have no right to learn it.
    const message = `${principal} may not call ${api} with this input: it needs ${operation} on a ${resourceType}`
    throw new StoreError('STORE_NOT_AUTHORIZED', message, { operation, resourceType })
  }
}
