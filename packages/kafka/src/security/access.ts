import { AclOperation } from '@quorate/controller'
import type { KafkaCodeName } from '@quorate/kafka-protocol'
import type { Access, Authorization } from '@quorate/transport'
import { missingNeed } from '@quorate/transport/internal'
import { type Failure, failure } from '../failure.ts'

/** Decides what clients may do. Operations and resource types are the keys of the controller's `AclOperation` and `ResourceType`. */
export interface KafkaAuthorization extends Pick<Authorization, 'audit' | 'isAllowed'> {
  /** Whether the operation is allowed on at least one resource of the type. An idempotent producer needs this for writing topics. */
  readonly isAllowedSomewhere: (access: Omit<Access, 'resourceName'>) => boolean
}

type Operation = keyof typeof AclOperation
type Resource = 'cluster' | 'group' | 'topic' | 'transactionalId'

const clusterName = 'kafka-cluster'
const notRequested = -0x8000_0000

const denials: Readonly<Record<Resource, KafkaCodeName>> = {
  cluster: 'CLUSTER_AUTHORIZATION_FAILED',
  group: 'GROUP_AUTHORIZATION_FAILED',
  topic: 'TOPIC_AUTHORIZATION_FAILED',
  transactionalId: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
}

const common: readonly Operation[] = ['describe', 'describeConfigs', 'alterConfigs']
const operations: Readonly<Record<Resource, readonly Operation[]>> = {
  cluster: [...common, 'create', 'alter', 'clusterAction', 'idempotentWrite'],
  group: [...common, 'read', 'delete'],
  topic: [...common, 'read', 'write', 'create', 'delete', 'alter'],
  transactionalId: ['describe', 'write'],
}

/** The permissions of the client that sent one request. Without an authorization, everything is allowed. */
export class ClientAccess {
  readonly #authorization: KafkaAuthorization | undefined
  readonly #client: Pick<Access, 'api' | 'principal' | 'remoteAddress'>

  constructor(
    authorization: KafkaAuthorization | undefined,
    client: Pick<Access, 'api' | 'principal' | 'remoteAddress'>,
  ) {
    this.#authorization = authorization
    this.#client = client
  }

  /** The failure to respond with if the operation is denied. The decision is written to the audit log. */
  denial(operation: Operation, resourceType: Resource, resourceName = clusterName): Failure | undefined {
    if (this.#authorization === undefined) return undefined
    const need = { operation, resourceType, resourceName }
    if (missingNeed(this.#authorization, this.#client, [need]) === undefined) return undefined
    const message = `${this.#client.principal} needs the ${operation} permission on the ${resourceType}`
    return failure(denials[resourceType], message)
  }

  /** Decides without an audit entry. For filtering lists, where a denial is not a failed attempt. */
  allows(operation: Operation, resourceType: Resource, resourceName = clusterName): boolean {
    if (this.#authorization === undefined) return true
    return (
      (this.#authorization.isAllowed({
        ...this.#client,
        operation,
        resourceType,
        resourceName,
      }) as unknown) === true
    )
  }

  allowsSomewhere(operation: Operation, resourceType: Resource): boolean {
    if (this.#authorization === undefined) return true
    return (
      (this.#authorization.isAllowedSomewhere({ ...this.#client, operation, resourceType }) as unknown) ===
      true
    )
  }

  /** The allowed operations as a bit mask (KIP-430), or the protocol's placeholder if the client did not ask for them. */
  operationMask(isRequested: boolean, resourceType: Resource, resourceName = clusterName): number {
    if (!isRequested) return notRequested
    return operations[resourceType]
      .filter((operation) => this.allows(operation, resourceType, resourceName))
      .reduce((mask, operation) => mask | (1 << AclOperation[operation]), 0)
  }
}
