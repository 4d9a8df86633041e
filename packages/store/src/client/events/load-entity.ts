import type { Entity } from '../../schema/definition/parts.ts'
import type { EntityKey } from '../../state-machine/entities/entity-key.ts'
import type { EntityPlan, EntityPlans } from '../../state-machine/entities/entity-plans.ts'
import type { EventReader } from './event-reader.ts'
import { EntityFold, type EntityState, type FoldPorts } from './entity-fold.ts'

/** The committed states that a node with an index caches. */
interface CachedStates {
  read(plan: EntityPlan, tags: EntityKey, offset: number): Promise<EntityState>
}

/** Where a process reads entities. */
export interface EntityPlace {
  readonly plans: EntityPlans
  readonly reader: EventReader
  readonly ports: FoldPorts
  /** Absent in a process without an index. */
  readonly local?: { readonly cache: CachedStates; readonly offset: () => number } | undefined
}

/** See `EventStreams.load`. */
export async function loadEntity(
  { plans, reader, ports, local }: EntityPlace,
  entity: Entity<unknown, never>,
  given: unknown,
): Promise<{ readonly state: any; readonly offset: number }> {
  const plan = plans.find(entity)
  const key = plan.keyOf(given)
  const until = local?.offset() ?? Infinity
  const { state, last } = await (local !== undefined && key.isCacheable
    ? local.cache.read(plan, key, until)
    : new EntityFold(plan, key.tags, plans.catalog, ports).read(key, reader, until, local === undefined))
  return { state, offset: last }
}
