import { isPlainObject } from '@quorate/base/internal'
import { isConversion, mapElements, placesOf, schemasAt, stepsOf } from '../../schema/zod/conversions.ts'
import type { Schema } from '../../schema/zod/walk.ts'
import { type SourceText, sourceTextOf } from './source-text.ts'
import type { Writer } from './structure.ts'
import { type Output, type Read, Tracker } from './tracked.ts'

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

/** A property that a spread has copied from an object other than a row. */
export type Copy = Pick<Read, 'name' | 'outputs' | 'copied'>

/** What a running command has got: the converted values that it has read, its unconverted input and its literals. */
export class Provenance {
  readonly tracker: Tracker = new Tracker()
  readonly #calls: readonly Call[]
  readonly #reads: Read[]
  /** The distinct functions of the first `#scanned` calls. */
  readonly #functions = new Set<object>()
  #scanned = 0
  #unconverted: Map<unknown, number> | undefined
  readonly #inputs: Map<unknown, number>[] = []
  readonly #sightings = new Map<unknown, Sighting[]>()
  /** By the type of value: the conversions whose outputs the command may compute with. */
  readonly #operands = new Map<string, Set<Schema>>()
  /** By the value of the property. */
  readonly #copies = new Map<unknown, Copy[]>()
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

  /** The spreads that may have given `object` its property `name`. */
  copiesTo(object: Readonly<Record<string, unknown>>, name: string): readonly Copy[] {
    this.#catchUp()
    const copies = this.#copies.get(object[name]) ?? []
    return copies.filter((copy) => copy.name === name && copy.copied.every((other) => other in object))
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
    const count = this.countInInput(value)
    return count > 1 || (count === 1 && !this.#keys.has(value) && !isUsed())
  }

  /** How often `value` is an unconverted part of the input. That of a nested command was computed by its caller. */
  countInInput(value: unknown): number {
    const [call] = this.#calls
    if (call === undefined) return 0
    return (this.#unconverted ??= unconvertedInputOf(call)).get(value) ?? 0
  }

  /** The unconverted parts of the inputs of all commands that have begun. */
  get allInputs(): readonly ReadonlyMap<unknown, number>[] {
    for (const call of this.#calls.slice(this.#inputs.length)) this.#inputs.push(unconvertedInputOf(call))
    return this.#inputs
  }

  /** The fields of the input that hold `value` unconverted. */
  inputFieldsWith(value: unknown): string[] {
    const { input = {}, converting } = this.#calls[0] ?? {}
    const schemas = converting ? [converting] : []
    return Object.keys(input).filter(
      (name) => Object.is(Reflect.get(input, name), value) && schemasAt(schemas, name).length === 0,
    )
  }

  /** What the text of the running commands writes under `name`, once for each place that may have built the object. */
  placementsOf(name: string, isCopy: boolean): ('input' | 'kept' | 'other')[] {
    const { input = {} } = this.#calls[0] ?? {}
    const placement = (writer: Writer, isOutermost: boolean): 'input' | 'kept' | 'other' | undefined => {
      const spreadsIt = writer.inputWithout?.has(name) === false && (!isOutermost || name in input)
      const isInput = writer.names.get(name) ?? (spreadsIt || undefined)
      if (writer.isOpen || isInput === false) return 'other'
      if (isInput) return isOutermost ? 'input' : 'other'
      return isCopy && writer.isCopy ? 'kept' : undefined
    }
    return this.texts.flatMap(({ writers }, i) =>
      writers.flatMap((writer) => placement(writer, i === 0) ?? []),
    )
  }

  /** The texts of the running commands, the outermost first. */
  get texts(): readonly SourceText[] {
    for (const { run } of this.#calls.slice(this.#scanned)) this.#functions.add(run)
    this.#scanned = this.#calls.length
    return [...this.#functions].map(sourceTextOf)
  }

  /** Whether the text of a running command has `item` among its literals or properties. */
  hasInText(kind: 'literals' | 'assigned' | 'updated' | 'accessed', item: unknown): boolean {
    return this.texts.some((text) => text[kind].has(item as string))
  }

  #catchUp(): void {
    for (const read of this.#reads.splice(0)) {
      const { from, name, outputs } = read
      if (!this.#isCopy(read)) {
        this.see(outputs, from.kind === 'input' ? Infinity : 1)
        continue
      }
      // A copy has no getters, so only the text shows whether the command reads this property from it.
      this.see(outputs, 0, this.hasInText('accessed', name))
      if (from.kind === 'row') continue
      const { value } = from.property(name)
      const copies = this.#copies.get(value) ?? []
      this.#copies.set(value, copies)
      copies.push(read)
    }
  }

  #isCopy({ how, name }: Read): boolean {
    if (how === 'copy' || how === 'read') return how === 'copy'
    const { texts } = this
    return (
      texts.some(({ hasRest, hasSpread }) => hasRest || (hasSpread && how === 'only')) &&
      !texts.some(({ accessed, inputReads }) => accessed.has(name) || inputReads.has(name))
    )
  }
}

function unconvertedInputOf({ input, converting }: Call): Map<unknown, number> {
  return unconvertedIn(input, converting ? [converting] : [])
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
