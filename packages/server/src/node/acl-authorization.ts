import { replicationNeeds } from '@quorate/broker'
import { consoleNeeds } from '@quorate/console'
import {
  AclOperation,
  Authorizer,
  commandNeeds,
  type Controller,
  ResourceType,
  rowNeeds,
} from '@quorate/controller'
import type { KafkaAuthorization } from '@quorate/kafka'
import type { Image, StoreAuthorization } from '@quorate/store'
import { type Access, RpcError } from '@quorate/transport'
import type { Logger } from '@quorate/base'
import { splitAddress } from '../config/address.ts'

/** Permissions in addition to the ACLs: Kafka's `super.users` and `allow.everyone.if.no.acl.found`. */
export interface AuthorizerOptions {
  /** Principals that bypass ACLs. Include the nodes and the administrator who creates the first ACLs. @default none */
  readonly superUsers?: readonly string[]
  /** Whether a resource without any ACL is open to every principal. @default false */
  readonly allowEveryoneIfNoAclFound?: boolean
}

/** Enforces the cluster's ACLs. Until {@link AclAuthorization.load} is called, only super users are allowed. */
export class AclAuthorization implements KafkaAuthorization, StoreAuthorization {
  readonly audit: Logger
  readonly needs = new Map([...replicationNeeds, ...consoleNeeds])
  readonly #superUsers: ReadonlySet<string>
  readonly #authorizer: Authorizer
  #imageOf: (() => Image<Controller>) | undefined

  constructor({ superUsers = [], allowEveryoneIfNoAclFound = false }: AuthorizerOptions, audit: Logger) {
    this.audit = audit
    this.#superUsers = new Set(superUsers)
    this.#authorizer = new Authorizer({ superUsers, allowIfNoAcl: allowEveryoneIfNoAclFound })
  }

  /** Starts using the ACLs in `store`, which must have caught up. */
  load(store: { readonly image: Image<Controller> }): void {
    this.#imageOf = () => store.image
  }

  readonly commandNeeds: StoreAuthorization['commandNeeds'] = (call) =>
    this.#superUsers.has(call.principal) ? [] : commandNeeds(call, this.#image())

  readonly rowNeeds: NonNullable<StoreAuthorization['rowNeeds']> = (read) =>
    rowNeeds(read, (topicId) =>
      this.#superUsers.has(read.principal) ? undefined : this.#image().topics.get(topicId)?.name,
    )

  readonly isAllowed = (access: Access): boolean =>
    this.#superUsers.has(access.principal) ||
    this.#authorizer.isAllowed(this.#image(), callerOf(access), {
      ...actionOf(access),
      resourceName: access.resourceName,
    })

  readonly isAllowedSomewhere = (access: Omit<Access, 'resourceName'>): boolean =>
    this.#superUsers.has(access.principal) ||
    this.#authorizer.isAllowedSomewhere(this.#image(), callerOf(access), actionOf(access))

  /** @throws NODE_NOT_READY, which is retriable */
  #image(): Image<Controller> {
    if (this.#imageOf !== undefined) return this.#imageOf()
    const message = 'this node has not loaded the ACLs yet, and serves only super users'
    throw new RpcError('NODE_NOT_READY', message, {}, { retriable: true })
  }
}

function actionOf({ operation, resourceType }: Pick<Access, 'operation' | 'resourceType'>) {
  return {
    operation: AclOperation[operation as keyof typeof AclOperation],
    resourceType: ResourceType[resourceType as keyof typeof ResourceType],
  }
}

function callerOf({ principal, remoteAddress }: Pick<Access, 'principal' | 'remoteAddress'>) {
  const host = /:\d+$/.test(remoteAddress) ? splitAddress(remoteAddress).host : remoteAddress
  // A dual-stack socket reports IPv4 clients as IPv4-mapped IPv6 addresses; ACLs have the plain form.
  return { principal, host: host.replace(/^::ffff:(?=\d+\.)/, '') }
}
