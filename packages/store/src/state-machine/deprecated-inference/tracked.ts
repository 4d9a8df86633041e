import { inspect } from 'node:util'
import { isInstance, isPlainObject } from '@quorate/base/internal'
import { maxDepth } from '../../schema/bytes/byte-reader.ts'
import { immutableMap, immutableSet } from '../../schema/bytes/immutable.ts'
import { Marked } from '../../schema/definition/marked.ts'
import { isConversion, mapElements, placesOf, schemasAt } from '../../schema/zod/conversions.ts'
import type { Schema } from '../../schema/zod/walk.ts'
import { isSame } from '../image/same.ts'
import { callSite, isOneSpread } from './call-site.ts'

/** A value that a conversion has produced. */
export interface Output {
  readonly value: unknown
  readonly conversion: Schema
}

/** A value as a command sees it, with the outputs that the command can reach in it without passing a getter. */
export interface Tracked {
  readonly value: unknown
  readonly outputs: readonly Output[]
}

/** A command has read a property that holds outputs. */
export interface Read {
  readonly from: Origin
  readonly name: string
  readonly outputs: readonly Output[]
  /**
   * `copy`: by a spread, which says nothing about whether the command computes with it. `only` and `last`: as the only property
   * of its object, or right after all the others. A spread of one property looks like that.
   */
  how: 'read' | 'copy' | 'only' | 'last'
  /** Names that a copy certainly has. */
  copied: readonly string[]
}

/** An enumerable property of the rows of a table, so that `{ ...row }` copies it. It holds an {@link Origin}. */
export const origin = Symbol('origin')

/** Where getters report. */
let reads: Read[] | undefined
/** The latest reads, while they are of one object and no name repeats. */
let sweep: { readonly from: Origin; readonly names: string[]; site: NodeJS.CallSite | undefined } | undefined
const origins = new WeakMap<object, Origin>()
const untrackedValues = new WeakMap<object, unknown>()

/** Has the getters of tracked objects report to `next`, or to nothing. @returns where they reported before */
export function reportReadsTo(next: Read[] | undefined): Read[] | undefined {
  const before = reads
  reads = next
  sweep = undefined
  return before
}

/** Runs the store's own code, whose reads say nothing about the command. */
export function withoutReads<T>(run: () => T): T {
  const before = reportReadsTo(undefined)
  try {
    return run()
  } finally {
    reads = before
  }
}

/** Prepares values for one command or one migrated row. A stored object is shown as the same object every time. */
export class Tracker {
  readonly #shown = new WeakMap<object, { readonly places: readonly Schema[]; readonly tracked: Tracked }[]>()
  readonly #earlier = new WeakMap<object, object>()

  /**
   * A primitive has no identity, so the only way to know that a command passes one on is to see it being read: the properties of
   * the objects that hold outputs become getters.
   */
  track(given: unknown, schemas: readonly Schema[], isInput = false): Tracked {
    const stored = this.earliest(given)
    const places = placesOf(schemas, stored)
    if (typeof stored !== 'object' || stored === null || places.length === 0)
      return this.#track(stored, places, isInput)
    const shown = this.#shown.get(stored) ?? []
    const known = shown.find((one) => one.places.every((place, i) => place === places[i]))
    if (known !== undefined) return known.tracked
    const tracked = this.#track(stored, places, isInput)
    this.#shown.set(stored, [...shown, { places, tracked }])
    return tracked
  }

  /** A row of a table. Its copies remember it even if it has only coercions or computed defaults. */
  trackRow(row: Readonly<Record<string, unknown>>, schema: Schema): typeof row {
    return new Origin(this, row, [schema], 'row').tracked
  }

  /** `written` was stored and read back as `stored`. The parts that did not change keep their identity. */
  keepIdentity(written: unknown, stored: unknown): void {
    if (typeof written !== 'object' || written === null || typeof stored !== 'object' || stored === null)
      return
    const before = untracked(written) as object
    if (before === stored) return
    if (Object.isFrozen(before) && isSame(before, stored))
      this.#earlier.set(stored, this.earliest(before) as object)
    else for (const [name, item] of Object.entries(stored)) this.keepIdentity(Reflect.get(before, name), item)
  }

  /** The equal value that the command has seen before, if there is one. */
  earliest(stored: unknown): unknown {
    return this.#earlier.get(stored as object) ?? stored
  }

  #track(stored: unknown, places: readonly Schema[], isInput: boolean): Tracked {
    const containers = places.filter((place) => !isConversion(place))
    const outputs: Output[] = []
    const value = containers.length === 0 ? stored : this.#trackContents(stored, containers, isInput, outputs)
    if (value !== stored) untrackedValues.set(value as object, stored)
    for (const conversion of places) if (isConversion(conversion)) outputs.push({ value, conversion })
    return { value, outputs }
  }

  #trackContents(
    stored: unknown,
    containers: readonly Schema[],
    isInput: boolean,
    outputs: Output[],
  ): unknown {
    if (isPlainObject(stored))
      return new Origin(this, stored, containers, isInput ? 'input' : 'nested').tracked
    const copy = mapElements(stored, containers, (element, schemas) => {
      const tracked = this.track(element, schemas, isInput)
      for (const output of tracked.outputs) outputs.push(output)
      return tracked.value
    })
    if (copy === undefined) return stored
    if (Array.isArray(copy)) return Object.freeze(copy)
    return isInstance(copy, Set) ? immutableSet(copy) : immutableMap(copy)
  }
}

/** The stored value that a {@link Tracker} was given for `value`. */
export function untracked(value: unknown): unknown {
  return untrackedValues.get(value as object) ?? value
}

/** The origin of a tracked object or of a spread copy of a row. */
export function originOf(value: unknown): Origin | undefined {
  return (
    origins.get(value as object) ?? (value as { readonly [origin]?: Origin } | null | undefined)?.[origin]
  )
}

/** `value` without any {@link origin} in it, which `z.record()` and `z.json()` would reject as a key. */
export function withoutOrigins(given: unknown, depth = 0): unknown {
  if (typeof given !== 'object' || depth > 2 * maxDepth) return given
  if (given instanceof Marked) return new Marked(withoutOrigins(given.value, depth + 1), given.kind)
  const value = untracked(given)
  if (value !== given) return value
  let hasChanged = originOf(value) !== undefined
  const strip = (nested: unknown): unknown => {
    const stripped = withoutOrigins(nested, depth + 1)
    hasChanged ||= stripped !== nested
    return stripped
  }
  let copy: unknown = mapElements(value, [], strip)
  if (isPlainObject(value)) {
    const { [origin]: _, ...properties } = value as Record<string | symbol, unknown>
    for (const name of Object.keys(properties)) properties[name] = strip(properties[name])
    copy = properties
  }
  return hasChanged ? copy : value
}

/** A stored or parsed object that a command has seen. Its fields are private, so `isDeepStrictEqual` finds any two equal. */
export class Origin {
  readonly #tracker: Tracker
  readonly #stored: Readonly<Record<string, unknown>>
  readonly #containers: readonly Schema[]
  readonly #kind: 'row' | 'nested' | 'input'
  readonly #tracked: Readonly<Record<string, unknown>>
  readonly #properties = new Map<string, Tracked>()
  #names = 0
  #converting = 0

  constructor(
    tracker: Tracker,
    stored: Readonly<Record<string, unknown>>,
    containers: readonly Schema[],
    kind: 'row' | 'nested' | 'input',
  ) {
    this.#tracker = tracker
    this.#stored = stored
    this.#containers = containers
    this.#kind = kind
    const tracked = {}
    // The symbol of carried fields too.
    for (const name of Reflect.ownKeys(stored)) {
      const converts = typeof name === 'string' && this.converts(name)
      if (converts) this.#converting += 1
      if (converts || (typeof name === 'string' && kind !== 'row')) {
        this.#names += 1
        const get = (): unknown => this.#read(name, converts, get)
        Object.defineProperty(tracked, name, { get, enumerable: true })
      } else Reflect.set(tracked, name, tracker.earliest(Reflect.get(stored, name)))
    }
    if (kind === 'row')
      Object.defineProperty(tracked, origin, { get: () => this.#copied(), enumerable: true })
    else origins.set(tracked, this)
    Object.defineProperty(tracked, inspect.custom, { value: () => stored })
    this.#tracked = Object.freeze(tracked)
  }

  get stored(): Readonly<Record<string, unknown>> {
    return this.#stored
  }
  get containers(): readonly Schema[] {
    return this.#containers
  }
  get kind(): 'row' | 'nested' | 'input' {
    return this.#kind
  }
  /** The object that the command got. */
  get tracked(): Readonly<Record<string, unknown>> {
    return this.#tracked
  }

  converts(name: string): boolean {
    return schemasAt(this.#containers, name).length > 0
  }

  property(name: string): Tracked {
    let property = this.#properties.get(name)
    if (property === undefined) {
      const schemas = schemasAt(this.#containers, name)
      property = this.#tracker.track(this.#stored[name], schemas, this.#kind === 'input')
      this.#properties.set(name, property)
    }
    return property
  }

  #read(name: string, converts: boolean, getter: () => unknown): unknown {
    const { value, outputs } = this.property(name)
    if (reads === undefined) return value
    if (converts) reads.push({ from: this, name, outputs, how: 'read', copied: [name] })
    if (this.#kind === 'row') sweep = undefined
    else this.#sweep(name, converts, getter)
    return value
  }

  /** An object that must be plain data has no symbol to show a spread. That reads each property once, from one place. */
  #sweep(name: string, converts: boolean, getter: () => unknown): void {
    if (sweep?.from !== this) sweep = { from: this, names: [], site: undefined }
    const { names, site } = sweep
    names.splice(0, names.indexOf(name) + 1)
    names.push(name)
    const left = this.#names - names.length
    sweep.site = left <= 1 && this.#names > 1 ? callSite(getter) : undefined
    if (left > 0) return
    if (isOneSpread(site, sweep.site)) {
      this.#copied(names.slice(-2))
      sweep = undefined
    } else if (converts) ((reads as Read[]).at(-1) as Read).how = this.#names === 1 ? 'only' : 'last'
  }

  /** A spread reads every property, and the symbols last. */
  #copied(copied: readonly string[] = []): this {
    const last = this.#converting === 0 ? [] : (reads?.slice(-this.#converting) ?? [])
    const isSpread = last.length === this.#converting && last.every(({ from }) => from === this)
    if (isSpread) for (const read of last) Object.assign(read, { how: 'copy', copied })
    return this
  }
}
