import type { Logger } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import type { Any } from '../../schema/definition/any.ts'
import type { EntityBody } from '../../schema/definition/entity.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'
import type { Entity, Uses } from '../../schema/definition/parts.ts'
import type { CommandPlan, Plan, ScopePlan } from '../../schema/definition/plan.ts'
import { tagsFault } from '../../schema/tags.ts'
import { isPromise } from '../apply/is-promise.ts'
import type { EventCatalog } from '../events/event-catalog.ts'
import { givesTags, type TypeId } from '../events/taggers.ts'
import { EntityKey, UsedFields } from './entity-key.ts'
import { appearanceOf, instancesIn, sealed } from './sealed.ts'

type AnyEntity = Entity<unknown, never, Any>
type Evolve = (state: unknown, event: StoredEvent, key: unknown) => unknown

const optionNames: ReadonlySet<string> = new Set(['tags', 'initial', 'evolve', 'unknown', 'after'])

/** An entity whose events are resolved in one scope. */
export class EntityPlan {
  /** Of its events, with their earlier versions. */
  readonly typeIds: readonly TypeId[]
  readonly initial: unknown
  readonly after: number
  readonly skipsUnknown: boolean
  readonly #tags: (key: never) => readonly string[]
  /** By the name of the event in the store: its name in the entity, and its function. */
  readonly #steps = new Map<string, readonly [string, Evolve]>()
  readonly #name: string
  /** One of its events that has no `tags`. */
  readonly #untagged: string | undefined
  /** `evolve` has changed a state in place. Keys share states, so none can be trusted any more. */
  #corruption: StoreError | undefined
  readonly #usedFields = new UsedFields()
  readonly #warned = new WeakSet<Logger>()

  /** @throws STORE_DEFINITION_INVALID */
  constructor(entity: AnyEntity, scope: ScopePlan, catalog: EventCatalog, name: string) {
    const { options } = entity as AnyEntity & EntityBody
    const { tags, initial, evolve, unknown = 'fail', after = 0 } = options
    const invalid = (fault: string): StoreError =>
      new StoreError('STORE_DEFINITION_INVALID', `${name}: ${fault}`)
    const events = Object.entries(entity.uses as Uses)
    const stray = Object.keys(options).find((option) => !optionNames.has(option))
    if (stray !== undefined)
      throw invalid(`an entity has no option '${stray}'; its options are ${[...optionNames].join(', ')}`)
    if (typeof tags !== 'function') throw invalid('tags must be a function that returns the tags of a key')
    if (typeof initial === 'function') throw invalid('initial must be the state itself, not a function')
    if (unknown !== 'fail' && unknown !== 'skip') throw invalid("unknown must be 'fail' or 'skip'")
    if (!Number.isSafeInteger(after) || after < 0) throw invalid('after must be an integer from 0')
    if (events.length === 0) throw invalid('an entity needs at least one event')
    for (const [alias, event] of events) {
      const slot = scope.slots.get(event)
      const step = Reflect.get(evolve ?? {}, alias) as unknown
      if (slot?.part.kind !== 'event') throw invalid(`${alias} is not an event of the store`)
      if (typeof step !== 'function') throw invalid(`evolve has no function for ${alias}`)
      if (this.#steps.has(slot.name)) throw invalid(`it has the event ${slot.name} twice`)
      this.#steps.set(slot.name, [alias, step as Evolve])
    }
    const unused = Object.keys(evolve).find((alias) => !Object.hasOwn(entity.uses as Uses, alias))
    if (unused !== undefined) throw invalid(`evolve has ${unused}, which is not among its events`)
    this.typeIds = [...this.#steps.keys()].flatMap((type) => catalog.typeIdsOf(type) ?? [])
    this.initial = sealed(initial)
    this.after = after
    this.skipsUnknown = unknown === 'skip'
    this.#tags = tags
    this.#name = name
    const hasTags = (type: string): boolean =>
      catalog.typeIdsOf(type)!.some((id) => givesTags(catalog.taggers.get(id) ?? '0:'))
    this.#untagged = [...this.#steps.keys()].find((type) => !hasTags(type))
  }

  /** @throws STORE_QUERY_INVALID, STORE_DEFINITION_INVALID, and what `tags` throws */
  keyOf(key: unknown): EntityKey {
    if (this.#corruption !== undefined) throw this.#corruption
    const tagsOf = (given: unknown): readonly string[] => {
      const tags = this.#tags(given as never)
      const fault = tagsFault(tags)
      if (fault !== undefined) throw new StoreError('STORE_QUERY_INVALID', `an entity's ${fault}`)
      if (tags.length === 0 || this.#untagged === undefined) return tags
      const message = `${this.#name}: the event ${this.#untagged} has no tags, so this entity would never see it; give it tags`
      throw new StoreError('STORE_DEFINITION_INVALID', message)
    }
    return new EntityKey(key, tagsOf, this.#usedFields)
  }

  /** Whether `event` belongs to the entity with `tags`. */
  has(event: Pick<StoredEvent, 'type' | 'tags'>, tags: readonly string[]): boolean {
    return this.#steps.has(event.type) && tags.every((tag) => event.tags.includes(tag))
  }

  /** The state after one of its events. @throws STORE_COMMAND_ASYNC, STORE_DEFINITION_INVALID, and what `evolve` throws */
  evolve(state: unknown, event: StoredEvent, key: EntityKey): unknown {
    const [type, step] = this.#steps.get(event.type)!
    const { watched } = instancesIn(state)
    const before = watched.map(appearanceOf)
    let next: unknown
    try {
      next = step(state, type === event.type ? event : { ...event, type }, key.value)
    } finally {
      const changed = watched.find((instance, index) => appearanceOf(instance) !== before[index])
      this.#corruption ??=
        changed &&
        new StoreError(
          'STORE_DEFINITION_INVALID',
          `${this.#name}: evolve.${type} has changed an instance of ${changed.constructor.name} in place. Keys share their states, so it must return a new one`,
        )
    }
    if (this.#corruption !== undefined) throw this.#corruption
    if (isPromise(next))
      throw new StoreError('STORE_COMMAND_ASYNC', `evolve.${type} returned a Promise; it must be synchronous`)
    const { hasFunction, watched: instances } = instancesIn(sealed(next))
    // The state may have kept the key where sealing does not read it. It must count as read before another key gets this state.
    if (hasFunction) this.#usedFields.addAll()
    for (const instance of instances) if (!watched.includes(instance)) appearanceOf(instance)
    return next
  }

  /** Warns once if `state` or the initial one has an instance of a class. */
  warnOfInstances(state: unknown, logger: Logger): void {
    const type = instancesIn(state).name ?? instancesIn(this.initial).name
    if (type === undefined || this.#warned.has(logger)) return
    this.#warned.add(logger)
    const message = `${this.#name}: its state has an instance of ${type}. Keys share their states, and private fields cannot be frozen; use plain data, or never change the instance`
    logger.warn({ code: 'STORE_ENTITY_NOT_PLAIN', type }, message)
  }
}

/** The entities of a definition. They are resolved on first use, because a definition need not list them. */
export class EntityPlans {
  readonly catalog: EventCatalog
  readonly #root: ScopePlan
  readonly #plans = new Map<ScopePlan, WeakMap<object, EntityPlan>>()
  readonly #ofCommands = new Map<CommandPlan, readonly EntityPlan[]>()

  /** @throws STORE_DEFINITION_INVALID */
  constructor({ root, commands }: Plan, catalog: EventCatalog) {
    this.catalog = catalog
    this.#root = root
    for (const [name, found] of commands) {
      const plans = Object.entries(found.command.uses as Uses).flatMap(([alias, part]) =>
        part.kind === 'entity' ? this.of(part, found.scope, `${name}'s ${alias}`) : [],
      )
      if (plans.length > 0) this.#ofCommands.set(found, plans)
    }
  }

  /** The entities that a command declares; undefined if there are none. */
  usedBy(command: CommandPlan): readonly EntityPlan[] | undefined {
    return this.#ofCommands.get(command)
  }

  /** @throws STORE_DEFINITION_INVALID */
  of(entity: AnyEntity, scope: ScopePlan, name: string = 'an entity'): EntityPlan {
    const plans = this.#plans.getOrInsertComputed(scope, () => new WeakMap())
    return plans.getOrInsertComputed(entity, () => new EntityPlan(entity, scope, this.catalog, name))
  }

  /** Resolves an entity outside a command: in the root, or else in the one scope that has its events. @throws STORE_DEFINITION_INVALID */
  find(entity: AnyEntity): EntityPlan {
    if (entity?.kind !== 'entity')
      throw new StoreError('STORE_DEFINITION_INVALID', 'load: expected an entity, as entity() returns it')
    const events = Object.values(entity.uses as Uses)
    const holders = (scope: ScopePlan): ScopePlan[] =>
      events.every((event) => scope.slots.has(event)) ? [scope] : [...scope.scopes.values()].flatMap(holders)
    const [scope = this.#root, other] = holders(this.#root)
    if (other === undefined) return this.of(entity, scope, 'load')
    const message =
      'load: several scopes have the events of this entity; return its state from a command of one of them'
    throw new StoreError('STORE_DEFINITION_INVALID', message)
  }
}
