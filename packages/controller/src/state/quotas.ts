import { type Row, table } from '@quorate/store/core'
import { z } from 'zod'

/** The components of a quota entity: a user, a client id (alone or with a user), or an IP address. */
export const EntityType = { user: 'user', clientId: 'client-id', ip: 'ip' } as const

/** One component of a quota entity. */
export const entityPart = z.object({
  /** One of `EntityType`. */
  entityType: z.string(),
  /** Null for the default entity. */
  entityName: z.string().nullable(),
})
/** One component of a quota entity: a user, a client id or an IP address. A null name is the default entity. */
export type EntityPart = z.output<typeof entityPart>

/** KRaft's ClientQuotaRecord. Deleting a row is a record with `remove` set. */
export const quotas = table(
  14,
  {
    /** The entity's components, encoded by `entityKey`. */
    entity: z.string(),
    key: z.string(),
    value: z.number(),
  },
  { key: ['entity', 'key'] },
)

/** One quota of an entity. */
export type Quota = Row<typeof quotas.fields>

/** Encodes an entity's components as one string that does not depend on their order. */
export function entityKey(parts: readonly EntityPart[]): string {
  const pairs = parts.map(({ entityType, entityName }) => [entityType, entityName] as const)
  return JSON.stringify(pairs.toSorted(([a], [b]) => (a < b ? -1 : 1)))
}

/** Decodes the result of {@link entityKey}. */
export function entityOf(key: string): readonly EntityPart[] {
  const pairs = JSON.parse(key) as readonly (readonly [string, string | null])[]
  return pairs.map(([entityType, entityName]) => ({ entityType, entityName }))
}
