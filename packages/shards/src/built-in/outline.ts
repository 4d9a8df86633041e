/** Where a table's schema has constant defaults, as plain data that a later definition is compared with. */
import { childrenOf, defOf, packValue, type Schema, unpackValue } from '@quorate/store/internal'
import { defaultOf, hasConstantDefault } from './defaults.ts'

/** A place for a value: the row itself, a field or an item. */
interface Place {
  /** What a read fills in if the value is absent. */
  readonly default?: unknown
  readonly isRequired: boolean
  /** Its values, if the schema lists them. */
  readonly literals?: readonly unknown[]
  /** One for each option of a union that has places of its own. */
  readonly containers: readonly Container[]
}

/** It names places by their index in the outline, so a recursive schema is finite. */
interface Container {
  readonly kind: 'list' | 'map' | 'object' | 'set'
  readonly fields: ReadonlyMap<string, number>
  /** The place of all other fields or items. */
  readonly rest?: number
  /** A side of an intersection does not describe all fields. */
  readonly isPartial: boolean
}

/** The row is the first place. */
export type Outline = readonly Place[]

/** A place that had a default, and can hold the same stored value under the new schema. */
export interface Succession {
  /** Its index in the earlier outline. */
  readonly from: number
  readonly path: readonly string[]
  readonly before: unknown
  /** Absent if the place has no constant default now. */
  readonly now?: { readonly schema: Schema; readonly value: unknown }
}

/** The outline of a schema, which can be compared with earlier ones. */
export class SchemaOutline {
  readonly places: Outline
  /** By the index of their place. */
  readonly #defaults = new Map<number, Schema>()

  constructor(root: Schema) {
    const indexes = new Map([[root, 0]])
    const indexOf = (schema: Schema): number => {
      return indexes.getOrInsert(schema, indexes.size)
    }
    const places: Place[] = []
    // The map grows while it is read.
    for (const [schema, index] of indexes) {
      const parts = [...partsOf(schema, false, new Set())]
      const filling = parts.find(([part]) => hasConstantDefault(part))?.[0]
      if (filling !== undefined) this.#defaults.set(index, filling)
      const { optin, values } = schema._zod
      places.push({
        ...(filling && { default: defaultOf(filling) }),
        isRequired: optin === undefined,
        ...(values && { literals: [...values] }),
        containers: parts.flatMap(([part, isPartial]) => containerOf(part, isPartial, indexOf) ?? []),
      })
    }
    // Packing gives each value the form of a recorded one.
    this.places = unpackValue(packValue(places)) as Outline
  }

  get hasDefaults(): boolean {
    return this.#defaults.size > 0
  }

  /** `earlier` with only those defaults whose fields still exist and have none now, if there are any. */
  restingIn(earlier: Outline): Outline | undefined {
    const resting = new Set(
      this.successionsFrom(earlier).flatMap(({ from, now }) => (now === undefined ? from : [])),
    )
    if (resting.size === 0) return undefined
    return earlier.map((place, index) => {
      const { default: _replaced, ...others } = place
      return resting.has(index) ? place : others
    })
  }

  /** Follows both outlines through every pair of places that one stored value can reach. */
  successionsFrom(earlier: Outline): Succession[] {
    const found: Succession[] = []
    const pairs = new Map([['0 0', { from: 0, to: 0, path: [] as string[] }]])
    for (const { from, to, path } of pairs.values()) {
      const before = earlier[from]!
      const place = this.places[to]!
      const schema = this.#defaults.get(to)
      if ('default' in before)
        found.push({
          from,
          path,
          before: before.default,
          ...(schema && { now: { schema, value: place.default } }),
        })
      for (const old of before.containers)
        for (const own of place.containers) {
          if (
            old.kind !== own.kind ||
            excludes(old, earlier, own, this.places) ||
            excludes(own, this.places, old, earlier)
          )
            continue
          for (const [step, a, b] of commonPlaces(old, own))
            if (!pairs.has(`${a} ${b}`)) pairs.set(`${a} ${b}`, { from: a, to: b, path: [...path, step] })
        }
    }
    return found
  }
}

/** A schema, and those that describe the same value: through wrappers, unions and intersections. */
function* partsOf(
  schema: Schema,
  isPartial: boolean,
  seen: Set<Schema>,
): Generator<[Schema, isPartial: boolean]> {
  if (seen.has(schema)) return
  seen.add(schema)
  yield [schema, isPartial]
  const { type } = defOf(schema)
  for (const [step, child] of childrenOf(schema))
    if (step === undefined || type === 'union')
      yield* partsOf(child, isPartial || type === 'intersection', seen)
}

function containerOf(
  schema: Schema,
  isPartial: boolean,
  indexOf: (schema: Schema) => number,
): Container | undefined {
  const of = (kind: Container['kind'], fields: object, rest: Schema | null | undefined): Container => ({
    kind,
    fields: new Map(Object.entries(fields).map(([name, field]) => [name, indexOf(field as Schema)])),
    ...(rest && defOf(rest).type !== 'never' && { rest: indexOf(rest) }),
    isPartial,
  })
  const def = defOf(schema)
  switch (def.type) {
    case 'object':
      return of('object', def.shape, def.catchall)
    case 'record':
      return of('object', {}, def.valueType)
    case 'tuple':
      return of('list', def.items, def.rest)
    case 'array':
      return of('list', {}, def.element)
    case 'map':
      return of('map', { key: def.keyType, value: def.valueType }, undefined)
    case 'set':
      return of('set', {}, def.valueType)
    default:
      return undefined
  }
}

/** Whether no object fits both, because `one` requires a field that `other` lacks, or has with other literals. */
function excludes(one: Container, places: Outline, other: Container, otherPlaces: Outline): boolean {
  if (one.kind !== 'object') return false
  return Array.from(one.fields).some(([name, index]) => {
    const { isRequired, literals } = places[index]!
    const theirs = other.fields.get(name) ?? other.rest
    if (!isRequired) return false
    if (theirs === undefined) return !other.isPartial
    const allowed = otherPlaces[theirs]!.literals
    return (
      literals !== undefined && allowed !== undefined && !literals.some((value) => allowed.includes(value))
    )
  })
}

function commonPlaces(a: Container, b: Container): [step: string, a: number, b: number][] {
  const named = Array.from(new Set([...a.fields.keys(), ...b.fields.keys()]), (name) => [
    name,
    a.fields.get(name) ?? a.rest,
    b.fields.get(name) ?? b.rest,
  ])
  return [...named, ['*', a.rest, b.rest]].filter(
    (pair): pair is [string, number, number] => !pair.includes(undefined),
  )
}
