import type { Any } from './any.ts'
import { StoreError } from '../../errors.ts'
import type { Indexed } from './events.ts'
import type { AnyCommand, Data, Definition, Event, Scope, Uses } from './parts.ts'
import { optionsFault } from './writes.ts'

/** A part that has records of its own. */
type Recorded = Exclude<Data, Scope<Any> | { readonly kind: 'memory' | 'entity' }>

/** One occurrence of a part in a definition. A part that several scopes include has a slot in each. */
export interface Slot {
  readonly part: Recorded
  /** The position in {@link Plan.slots}, and in a state's images. */
  readonly index: number
  /** The record ids of the enclosing scopes, followed by the part's own. */
  readonly ids: readonly number[]
  /** The qualified name: `scope.name`. */
  readonly name: string
  /** The scope that resolves the parts in its `uses`. */
  readonly scope: ScopePlan
}

/** One occurrence of a definition: the root, or a nested scope. */
export interface ScopePlan {
  readonly definition: Definition
  readonly slots: ReadonlyMap<object, Slot>
  readonly scopes: ReadonlyMap<object, ScopePlan>
}

/** A command, with the scope that resolves the parts in its `uses`. */
export interface CommandPlan {
  readonly command: AnyCommand
  readonly scope: ScopePlan
}

/** A definition with its scopes flattened. */
export interface Plan {
  readonly root: ScopePlan
  readonly slots: readonly Slot[]
  /** By qualified name. */
  readonly commands: ReadonlyMap<string, CommandPlan>
}

/**
 * Assigns a slot to every part, and validates the structure of the definition. Schemas are validated later.
 *
 * @throws STORE_DEFINITION_INVALID: two parts share a record id, a part uses one that is missing, or a name is invalid
 */
export function planOf(definition: Definition): Plan {
  const slots: Slot[] = []
  const commands = new Map<string, CommandPlan>()

  const visit = (inner: Definition, ids: readonly number[], prefix: string): ScopePlan => {
    const scope = { definition: inner, slots: new Map<object, Slot>(), scopes: new Map<object, ScopePlan>() }
    const names = new Map<number, string>()
    const claim = (id: number, name: string): void => {
      if (!Number.isInteger(id) || id < 0 || id > 0xffff_ffff)
        throw invalid(`${prefix}${name}: ${id} is not a record id; use 1, 2, 3 ...`)
      const other = names.get(id)
      if (other !== undefined) throw invalid(`${prefix}${other} and ${prefix}${name} share record id ${id}`)
      names.set(id, name)
    }
    for (const [name, part] of Object.entries(inner)) {
      const path = prefix + name
      if (name === '' || name === '__proto__' || name.includes('.'))
        throw invalid(`'${path}' is not allowed as the name of a part`)
      if (part?.kind === undefined)
        throw invalid(`${path} is not a part of a store; use table(), command() and the like`)
      if (part.kind === 'command') commands.set(path, { command: part, scope })
      if (part.kind === 'command' || part.kind === 'memory' || part.kind === 'entity') continue
      const fault = optionsFault(part)
      if (fault !== undefined) throw invalid(`${path}: ${fault}`)
      const { id } = part
      claim(id, name)
      if (part.kind === 'scope') scope.scopes.set(part, visit(part.definition, [...ids, id], `${path}.`))
      else {
        const slot = { part, index: slots.length, ids: [...ids, id], name: path, scope }
        slots.push(slot)
        scope.slots.set(part, slot)
        for (const earlier of part.kind === 'event' ? earlierVersionsOf(part, path) : []) {
          claim(earlier.id, `${name}'s upcast`)
          slots.push({ part: earlier, index: slots.length, ids: [...ids, earlier.id], name: path, scope })
        }
      }
    }
    for (const [name, part] of Object.entries(inner))
      if ('uses' in part) checkUses(scope, prefix + name, part)
    return scope
  }
  return { root: visit(definition, [], ''), slots, commands }
}

/** An event for each upcast, with its own record id and fields. @throws STORE_DEFINITION_INVALID for invalid options */
function earlierVersionsOf(event: Event<Any> & Indexed, name: string): (Event<Any> & Indexed)[] {
  const { tags, tagsVersion = 1, upcasts = [], unknownOptions: [unknown] = [] } = event
  if (unknown !== undefined)
    throw invalid(
      `${name}: an event has no option '${unknown}'; its options are tags, tagsVersion, erased, upcasts and writes`,
    )
  if (tags !== undefined && typeof tags !== 'function')
    throw invalid(`${name}: tags must be a function that returns the tags of an event`)
  if (event.erased !== undefined && typeof event.erased !== 'function')
    throw invalid(`${name}: erased must be a function that returns the masked event`)
  if (!Number.isSafeInteger(tagsVersion) || tagsVersion < 1)
    throw invalid(`${name}: tagsVersion must be an integer from 1`)
  if (
    !Array.isArray(upcasts) ||
    !upcasts.every((each) => each?.kind === 'upcast' && typeof each.up === 'function')
  )
    throw invalid(`${name}: upcasts must be an array of upcast(id, fields, up)`)
  return upcasts.map(({ id, fields, object, up }) =>
    Object.assign({}, event, { id, fields, object, readAs: { event, up } }),
  )
}

/** The slots that `uses` reaches, directly or through events and scopes. */
export function slotsUsed(scope: ScopePlan, uses: Definition, found = new Set<Slot>()): Set<Slot> {
  for (const part of Object.values(uses)) {
    const slot = scope.slots.get(part)
    const inner = scope.scopes.get(part)
    if (slot !== undefined) found.add(slot)
    if (inner !== undefined) slotsUsed(inner, inner.definition, found)
    else if (part.kind !== 'command' && part.kind !== 'entity' && 'uses' in part)
      slotsUsed(scope, part.uses as Definition, found)
  }
  return found
}

function checkUses(
  scope: ScopePlan,
  name: string,
  { kind, uses }: { readonly kind: string; readonly uses: Uses },
): void {
  for (const [alias, used] of Object.entries(uses)) {
    if (kind !== 'command' && (used.kind === 'memory' || used.kind === 'entity')) {
      throw invalid(`${name} uses ${alias}: only commands can use ${used.kind}()`)
    }
    if (used.kind === 'entity') checkUses(scope, name, used)
    else if (!Object.values(scope.definition).includes(used)) {
      throw invalid(`${name} uses ${alias}, which is not part of the store: add it beside ${name}`)
    }
  }
}

function invalid(message: string): StoreError {
  return new StoreError('STORE_DEFINITION_INVALID', message)
}
