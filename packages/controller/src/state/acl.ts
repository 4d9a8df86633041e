import type { Row } from '@quorate/store'
import { z } from 'zod'

/** Kafka's ACL resource types. `any` is for filters. */
export const ResourceType = {
  any: 1,
  topic: 2,
  group: 3,
  cluster: 4,
  transactionalId: 5,
  delegationToken: 6,
  user: 7,
} as const

/** Kafka's ACL pattern types: `literal` matches one name, or all if it is `*`; `prefixed` matches names with that prefix. */
export const PatternType = {
  /** For filters. */
  any: 1,
  /** For filters: every ACL that applies to the named resource. */
  match: 2,
  literal: 3,
  prefixed: 4,
} as const

/** Kafka's ACL operations. */
export const AclOperation = {
  /** For filters. */
  any: 1,
  all: 2,
  read: 3,
  write: 4,
  create: 5,
  delete: 6,
  alter: 7,
  describe: 8,
  clusterAction: 9,
  describeConfigs: 10,
  alterConfigs: 11,
  idempotentWrite: 12,
  createTokens: 13,
  describeTokens: 14,
  twoPhaseCommit: 15,
} as const

/** Kafka's ACL permission types. */
export const Permission = {
  /** For filters. */
  any: 1,
  deny: 2,
  allow: 3,
} as const

/** The fields of an ACL, as in KRaft's AccessControlEntryRecord. */
export const aclFields = {
  /** One of `ResourceType`. */
  resourceType: z.int(),
  resourceName: z.string(),
  /** One of `PatternType`. */
  patternType: z.int(),
  /** Type and name, as in `User:alice`. `User:*` matches every user. */
  principal: z.string(),
  /** An address, or `*`. */
  host: z.string(),
  /** One of `AclOperation`. */
  operation: z.int(),
  /** One of `Permission`. */
  permissionType: z.int(),
}
/** An ACL without its id. */
export type Acl = Row<typeof aclFields>

/** The resource name that matches every name. */
export const wildcard = '*'
/** The principal that matches every user. */
export const everybody = 'User:*'
