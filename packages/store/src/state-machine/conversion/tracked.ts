import { inspect } from 'node:util'
import { isInstance } from '@quorate/base/internal'
import { maxDepth } from '../../schema/bytes/byte-reader.ts'
import { immutableMap, immutableSet } from '../../schema/bytes/immutable.ts'
import { isPlainObject } from '../../schema/codecs/plain-value.ts'
import { isConversion, mapElements, placesOf, schemasAt } from '../../schema/zod/conversions.ts'
import type { Schema } from '../../schema/zod/walk.ts'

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
  /** It was read by a spread, which says nothing about whether the command computes with it. */
  isCopy: boolean
}

/** An enumerable property of tracked objects, so that `{ ...row }` copies it. It holds an {@link Origin}. */
export const origin = Symbol('origin')

/** Where getters report. */
let reads: Read[] | undefined
const untrackedValues = new WeakMap<object, unknown>()

/** Has the getters of tracked objects report to `next`, or to nothing. @returns where they reported before */
export function reportReadsTo(next: Read[] | undefined): Read[] | undefined {
  const before = reads
  reads = next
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

/**
 * Prepares a stored value or a parsed input for a command. A primitive has no identity, so the only way to know that a command
 * passes one on is to see it being read: the properties that hold outputs become getters.
 */
export function track(stored: unknown, schemas: readonly Schema[], isInput = false): Tracked {
  const places = placesOf(schemas, stored)
  const containers = places.filter((place) => !isConversion(place))
  const outputs: Output[] = []
  const value = containers.length === 0 ? stored : trackContents(stored, containers, isInput, outputs)
  if (value !== stored) untrackedValues.set(value as object, stored)
  for (const conversion of places) if (isConversion(conversion)) outputs.push({ value, conversion })
  return { value, outputs }
}

/** A row for a command. Its copies remember it even if it has only coercions or computed defaults. */
export function trackRow(row: Readonly<Record<string, unknown>>, schema: Schema): typeof row {
  return new Origin(row, [schema], false).tracked
}

/** The stored value that {@link track} was given for `value`. */
export function untracked(value: unknown): unknown {
  return untrackedValues.get(value as object) ?? value
}

/** The origin of a tracked object or of a spread copy of one. */
export function originOf(value: unknown): Origin | undefined {
  return (value as { readonly [origin]?: Origin } | null | undefined)?.[origin]
}

/** `value` without any {@link origin} in it, which `z.record()` and `z.json()` would reject as a key. */
export function withoutOrigins(given: unknown, depth = 0): unknown {
  if (typeof given !== 'object' || depth > 2 * maxDepth) return given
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

function trackContents(
  stored: unknown,
  containers: readonly Schema[],
  isInput: boolean,
  outputs: Output[],
): unknown {
  if (isPlainObject(stored)) return new Origin(stored, containers, isInput).tracked
  const copy = mapElements(stored, containers, (element, schemas) => {
    const tracked = track(element, schemas, isInput)
    for (const output of tracked.outputs) outputs.push(output)
    return tracked.value
  })
  if (copy === undefined) return stored
  if (Array.isArray(copy)) return Object.freeze(copy)
  return isInstance(copy, Set) ? immutableSet(copy) : immutableMap(copy)
}

/** A stored or parsed object that a command has seen. Its fields are private, so `isDeepStrictEqual` finds any two equal. */
export class Origin {
  readonly #stored: Readonly<Record<string, unknown>>
  readonly #containers: readonly Schema[]
  readonly #isInput: boolean
  readonly #tracked: Readonly<Record<string, unknown>>
  readonly #properties = new Map<string, Tracked>()
  #getters = 0

  constructor(stored: Readonly<Record<string, unknown>>, containers: readonly Schema[], isInput: boolean) {
    this.#stored = stored
    this.#containers = containers
    this.#isInput = isInput
    const tracked = {}
    // The symbol of carried fields too.
    for (const name of Reflect.ownKeys(stored)) {
      if (typeof name === 'string' && schemasAt(containers, name).length > 0) {
        this.#getters += 1
        Object.defineProperty(tracked, name, { get: () => this.#read(name), enumerable: true })
      } else Reflect.set(tracked, name, Reflect.get(stored, name))
    }
    Object.defineProperty(tracked, origin, { get: () => this.#copied(), enumerable: true })
    Object.defineProperty(tracked, inspect.custom, { value: () => stored })
    this.#tracked = Object.freeze(tracked)
  }

  get stored(): Readonly<Record<string, unknown>> {
    return this.#stored
  }
  get containers(): readonly Schema[] {
    return this.#containers
  }
  get isInput(): boolean {
    return this.#isInput
  }
  /** The object that the command got. */
  get tracked(): Readonly<Record<string, unknown>> {
    return this.#tracked
  }

  property(name: string): Tracked {
    let property = this.#properties.get(name)
    if (property === undefined) {
      property = track(this.#stored[name], schemasAt(this.#containers, name), this.#isInput)
      this.#properties.set(name, property)
    }
    return property
  }

  #read(name: string): unknown {
    const { value, outputs } = this.property(name)
    reads?.push({ from: this, name, outputs, isCopy: false })
    return value
  }

  /** A spread reads every property, and the symbols last. */
  #copied(): this {
    const last = this.#getters === 0 ? [] : (reads?.slice(-this.#getters) ?? [])
    const isSpread = last.length === this.#getters && last.every(({ from }) => from === this)
    if (isSpread) for (const read of last) read.isCopy = true
    return this
  }
}
