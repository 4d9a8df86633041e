import { type Failure, failure, repeated } from '../../failure.ts'
import { entityOf, type EntityPart, EntityType, type Quota } from '../../state/quotas.ts'

/** Kafka's quota match types: an exact name, the default entity, or any name. */
export const MatchType = { exact: 0, default: 1, any: 2 } as const

/** Matches one component of a quota entity. */
export interface QuotaFilter {
  /** One of `EntityType`. */
  readonly entityType: string
  /** One of `MatchType`. */
  readonly matchType: number
  /** The name, for `exact`; null otherwise. */
  readonly match: string | null
}

/** A quota entity and its quotas. */
export interface DescribedQuotas {
  readonly entity: readonly EntityPart[]
  readonly values: Readonly<Record<string, number>>
}

/**
 * Returns the quotas of the entities that match every filter.
 *
 * @param strict - excludes entities with further components
 */
export function describeClientQuotas(
  { quotas }: { readonly quotas: Iterable<Quota> },
  components: readonly QuotaFilter[],
  strict = false,
): readonly DescribedQuotas[] | Failure {
  const wrong = filterFault(components)
  if (wrong !== undefined) return wrong
  const found = new Map<string, { entity: readonly EntityPart[]; values: Record<string, number> }>()
  for (const { entity: id, key, value } of quotas) {
    const known = found.get(id)
    if (known !== undefined) {
      known.values[key] = value
      continue
    }
    const entity = entityOf(id)
    if (isMeant(entity, components, strict)) found.set(id, { entity, values: { [key]: value } })
  }
  return [...found.values()]
}

function isMeant(
  entity: readonly EntityPart[],
  components: readonly QuotaFilter[],
  strict: boolean,
): boolean {
  if (strict && entity.length !== components.length) return false
  return components.every(({ entityType, matchType, match }) => {
    const part = entity.find((one) => one.entityType === entityType)
    return part !== undefined && (matchType === MatchType.any || part.entityName === match)
  })
}

function filterFault(components: readonly QuotaFilter[]): Failure | undefined {
  const types = components.map(({ entityType }) => entityType)
  if (repeated(types).size > 0) return failure('INVALID_REQUEST', 'a type is named more than once')
  for (const { entityType, matchType, match } of components) {
    if (entityType === '') return failure('INVALID_REQUEST', 'a type is empty')
    if (!Object.values<string>(EntityType).includes(entityType))
      return failure('UNSUPPORTED_VERSION', `unknown entity type ${entityType}`)
    if (!Object.values<number>(MatchType).includes(matchType))
      return failure('INVALID_REQUEST', `unknown match type ${matchType}`)
    if ((matchType === MatchType.exact) === (match === null))
      return failure(
        'INVALID_REQUEST',
        'an exact match requires a name, and other match types must not have one',
      )
  }
  return types.includes(EntityType.ip) && types.length > 1
    ? failure('INVALID_REQUEST', 'an ip filter cannot be combined with a user or client-id filter')
    : undefined
}
