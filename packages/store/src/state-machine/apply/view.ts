import type { Definition, Memory, Part } from '../../schema/definition/parts.ts'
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
}

/** The parts that a command or event uses, by their names in its `tx`. Each is created on first use. */
export interface View<T = unknown> {
  readonly [source]: { readonly viewing: Viewing<T>; readonly scope: ScopePlan }
  readonly [made]: unknown[]
}

type ViewClass = new (viewing: Viewing<unknown>, scope: ScopePlan) => View

/** By what is used: views of the same parts share their getters. */
const classes = new WeakMap<Definition, ViewClass>()

export function viewOf<T>(viewing: Viewing<T>, scope: ScopePlan, uses: Definition): View<T> {
  const Parts = classes.get(uses) ?? classOf(uses)
  return new Parts(viewing, scope) as View<T>
}

function classOf(uses: Definition): ViewClass {
  class Parts implements View {
    readonly [source]: View[typeof source]
    readonly [made]: unknown[] = []

    constructor(viewing: Viewing<unknown>, scope: ScopePlan) {
      this[source] = { viewing, scope }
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

function partOf({ viewing, scope }: View[typeof source], name: string, part: Part): unknown {
  if (part.kind === 'memory') return viewing.memory(part, scope)
  const inner = scope.scopes.get(part)
  if (inner !== undefined) return viewOf(viewing, inner, inner.definition)
  const slot = scope.slots.get(part)
  if (slot !== undefined) return viewing.handlers[slot.index]?.writer(viewing.access)
  throw new TypeError(`'${name}' is not part of this store: pass on the tx of a command that has it`)
}
