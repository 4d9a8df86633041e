import type { Definition, Entity, Memory, Part } from '../../schema/definition/parts.ts'
import type { ScopePlan } from '../../schema/definition/plan.ts'
import type { Access, PartHandler } from '../parts/part-handler.ts'

/** Where a view keeps what it is a view of: a command that is called with one finds its transaction there. */
export const source = Symbol('transaction')
const made = Symbol('parts')

/** What a view is of. */
export interface Viewing<T> {
  readonly transaction: T
  readonly handlers: readonly PartHandler[]
  readonly access: Access
  /** What the leader alone knows. */
  memory(part: Memory<object>, scope: ScopePlan): object
  /** The state of an entity. Only a command has it. */
  entity?(part: Entity<unknown>, scope: ScopePlan, key: unknown): unknown
}

/** The parts that a command or event uses, by their names in its `tx`. Each is created on first use. */
export interface View<T = unknown> {
  readonly [source]: {
    readonly viewing: Viewing<T>
    readonly scope: ScopePlan
    readonly input: object | undefined
  }
  readonly [made]: unknown[]
}

type ViewClass = new (viewing: Viewing<unknown>, scope: ScopePlan, input: object | undefined) => View

/** By what is used: views of the same parts share their getters. */
const classes = new WeakMap<Definition, ViewClass>()

/** @param input - of the command that gets the view */
export function viewOf<T>(viewing: Viewing<T>, scope: ScopePlan, uses: Definition, input?: object): View<T> {
  const Parts = classes.get(uses) ?? classOf(uses)
  return new Parts(viewing, scope, input) as View<T>
}

function classOf(uses: Definition): ViewClass {
  class Parts implements View {
    readonly [source]: View[typeof source]
    readonly [made]: unknown[] = []

    constructor(viewing: Viewing<unknown>, scope: ScopePlan, input: object | undefined) {
      this[source] = { viewing, scope, input }
    }
  }
  for (const [place, [name, part]] of Object.entries(uses).entries()) {
    if (part.kind === 'command') continue
    const get = function (this: View): unknown {
      return (this[made][place] ??= partOf(this[source], name, part))
    }
    Object.defineProperty(Parts.prototype, name, { get, enumerable: true })
  }
  classes.set(uses, Parts)
  return Parts
}

function partOf({ viewing, scope, input }: View[typeof source], name: string, part: Part): unknown {
  if (part.kind === 'memory') return viewing.memory(part, scope)
  if (part.kind === 'entity' && viewing.entity !== undefined)
    return { get: (...key: unknown[]) => viewing.entity!(part, scope, key.length > 0 ? key[0] : input) }
  const inner = scope.scopes.get(part)
  if (inner !== undefined) return viewOf(viewing, inner, inner.definition, input)
  const slot = scope.slots.get(part)
  if (slot !== undefined) return viewing.handlers[slot.index]?.writer(viewing.access)
  throw new TypeError(`'${name}' is not part of this store: pass on the tx of a command that has it`)
}
