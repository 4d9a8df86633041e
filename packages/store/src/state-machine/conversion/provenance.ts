import { isPlainObject } from '../../schema/codecs/plain-value.ts'
import { isConversion, mapElements, placesOf, schemasAt, stepsOf } from '../../schema/zod/conversions.ts'
import type { Schema } from '../../schema/zod/walk.ts'
import { type SourceText, sourceTextOf } from './source-text.ts'
import type { Output, Read } from './tracked.ts'

/** How often a command has read an output. */
export interface Sighting extends Output {
  /** Reads of the property itself, as opposed to spreads. Infinite for the parsed input, which may be used any number of times. */
  reads: number
}

/** A command that has begun. */
export interface Call {
  readonly run: object
  readonly input: object
  /** The schema of the input, if it has conversions. */
  readonly converting: Schema | undefined
}

/** What a running command has got: the converted values that it has read, its unconverted input and its literals. */
export class Provenance {
  readonly #calls: readonly Call[]
  readonly #reads: Read[]
  /** The distinct functions of the first `#scanned` calls. */
  readonly #functions = new Set<object>()
  #scanned = 0
  #unconverted: Map<unknown, number> | undefined
  readonly #sightings = new Map<unknown, Sighting[]>()
  /** By the type of value: the conversions whose outputs the command may compute with. */
  readonly #operands = new Map<string, Set<Schema>>()
  readonly #keys = new Set<unknown>()

  /** Both arrays grow while the command runs. @param calls - the command, then those that it has called */
  constructor(calls: readonly Call[], reads: Read[]) {
    this.#calls = calls
    this.#reads = reads
  }

  /** The command has read outputs without a getter. */
  see(outputs: readonly Output[], reads = 1, isOperand = true): void {
    for (const { value, conversion } of outputs) {
      const sightings = this.#sightings.get(value) ?? []
      this.#sightings.set(value, sightings)
      const known = sightings.find((sighting) => sighting.conversion === conversion)
      if (known === undefined) sightings.push({ value, conversion, reads })
      else known.reads += reads
      if (!isOperand) continue
      const operands = this.#operands.get(typeOf(value)) ?? new Set<Schema>()
      this.#operands.set(typeOf(value), operands.add(conversion))
    }
  }

  /** The command has looked up a row. */
  seeKey(key: unknown): void {
    for (const part of Array.isArray(key) ? key : [key]) this.#keys.add(part)
  }

  /** The outputs that the command has read and that equal `value`. */
  sightingsOf(value: unknown): readonly Sighting[] {
    this.#catchUp()
    return this.#sightings.get(value) ?? []
  }

  /** Whether the command may have computed `value` from an output of `conversion`, or of one with the same text. */
  mayDerive(value: unknown, conversion: Schema): boolean {
    this.#catchUp()
    const { text } = stepsOf(conversion)
    const operands = this.#operands.get(typeOf(value)) ?? []
    return [...operands].some((other) => stepsOf(other).text === text)
  }

  /**
   * Whether `value` is an unconverted part of the input. An id or a quantity may equal a price by chance, so one occurrence is
   * discounted if the command used it as a key, or if `isUsed`.
   */
  isInInput(value: unknown, isUsed: () => boolean): boolean {
    // The input of a nested command was computed by its caller.
    const [call] = this.#calls
    if (call === undefined) return false
    this.#unconverted ??= unconvertedIn(call.input, call.converting ? [call.converting] : [])
    const count = this.#unconverted.get(value) ?? 0
    return count > 1 || (count === 1 && !this.#keys.has(value) && !isUsed())
  }

  /** Whether the text of a running command has `item` among its literals or properties. */
  hasInText(kind: keyof SourceText, item: unknown): boolean {
    for (const { run } of this.#calls.slice(this.#scanned)) this.#functions.add(run)
    this.#scanned = this.#calls.length
    return [...this.#functions].some((run) => sourceTextOf(run)[kind].has(item as string))
  }

  #catchUp(): void {
    for (const { from, name, outputs, isCopy } of this.#reads.splice(0)) {
      // A copy has no getters, so only the text shows whether the command reads this property from it.
      if (isCopy) this.see(outputs, 0, this.hasInText('accessed', name))
      else this.see(outputs, from.isInput ? Infinity : 1)
    }
  }
}

/** Counts the values in `value` that are outside all conversions. */
export function unconvertedIn(
  value: unknown,
  schemas: readonly Schema[],
  counts = new Map<unknown, number>(),
): Map<unknown, number> {
  const places = placesOf(schemas, value)
  const isVisited = typeof value === 'object' && value !== null && counts.has(value)
  if (isVisited || places.some(isConversion)) return counts
  counts.set(value, (counts.get(value) ?? 0) + 1)
  if (isPlainObject(value))
    for (const name in value) unconvertedIn(value[name], schemasAt(places, name), counts)
  else mapElements(value, places, (element, nested) => unconvertedIn(element, nested, counts))
  return counts
}

function typeOf(value: unknown): string {
  return Object.prototype.toString.call(value)
}
