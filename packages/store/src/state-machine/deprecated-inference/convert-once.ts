/**
 * The deprecated inference, for parts without `writes: 'output'`: it guesses from equal values, watched reads and the text of a
 * command whether a written value is input. It cannot be made exact, and released programs depend on its results and its
 * refusals, so it is frozen. Do not add a rule here. Decision 55 has the reasons.
 */
import { isPlainObject } from '@quorate/base/internal'
import { z } from 'zod'
import { maxDepth } from '../../schema/bytes/byte-reader.ts'
import type { IsStored } from '../../schema/codecs/fields.ts'
import { ValueError } from '../../schema/codecs/value-error.ts'
import { Marked } from '../../schema/definition/marked.ts'
import { Converted, isConversion, mapElements, placesOf, schemasAt } from '../../schema/zod/conversions.ts'
import { parse } from '../../schema/zod/parse.ts'
import { storedSchema } from '../../schema/zod/variants.ts'
import { type Schema, within } from '../../schema/zod/walk.ts'
import { attempt, compare, isIdempotent } from './compare-conversions.ts'
import { Edited } from './edited.ts'
import { type Provenance, unconvertedIn } from './provenance.ts'
import { type Origin, origin, originOf, type Output, withoutOrigins, withoutReads } from './tracked.ts'

/** The property of a patched row that holds the fields as the command gave them. */
export const patchedWith = Symbol('patch')

/** Where a written value stands. */
interface Position {
  readonly depth: number
  /** The name of its property. */
  readonly name?: string
  /** The object that has the property. */
  readonly parent?: Readonly<Record<string, unknown>>
  /** What its property held in the object that the command copied or passed on, if the property is unchanged. */
  readonly unchanged?: ReadonlyMap<unknown, readonly Output[]> | undefined
  /** Its property is part of a spread copy, where the command may have replaced it by an equal input. */
  readonly isInCopy?: boolean
  /** It is inside `asStored`. */
  readonly isStored?: boolean
}

/** Options of {@link convertOnce}. */
export interface ConvertOptions {
  /** The fields that are not parsed at all. */
  readonly isStored?: IsStored | undefined
  /** Takes what is in doubt for input, and refuses nothing. Released migrations must go on converting old logs and backups. */
  readonly isLenient?: boolean
}

/**
 * Prepares a value for a write: each part that its conversion has produced already is wrapped in {@link Converted}.
 *
 * @param schema - undefined if it has no conversions
 * @throws ValueError: a part could be input as well as output, and converting it would change it
 */
export function convertOnce(
  value: unknown,
  schema: Schema | undefined,
  provenance: Provenance,
  options: ConvertOptions = {},
): unknown {
  if (schema === undefined) return withoutReads(() => withoutOrigins(value))
  return withoutReads(() => new Write(value, schema, provenance, options).prepare())
}

class Write {
  readonly #value: unknown
  readonly #schema: Schema
  readonly #provenance: Provenance
  readonly #options: ConvertOptions
  /** How often each value was taken for an output that the command read. */
  readonly #uses = new Map<unknown, number>()
  /** How often each spread was taken for the source of a property. */
  readonly #copyUses = new Map<unknown, number>()
  #unconverted: Map<unknown, number> | undefined

  constructor(value: unknown, schema: Schema, provenance: Provenance, options: ConvertOptions) {
    this.#value = value
    this.#schema = schema
    this.#provenance = provenance
    this.#options = options
  }

  prepare(): unknown {
    return this.#visit(this.#value, [this.#schema], { depth: 0 })
  }

  #visit(given: unknown, schemas: readonly Schema[], position: Position): unknown {
    if (position.depth > 2 * maxDepth) return given
    const edited = given instanceof Edited ? given : undefined
    const { value, kind } =
      given instanceof Marked ? given : { value: edited ? edited.value : given, kind: undefined }
    if (kind === 'input') return withoutOrigins(value)
    const at = kind === 'stored' ? { ...position, isStored: true } : position
    if (at.isStored !== true && this.#isInputObject(value)) return value
    const places = placesOf(schemas, value)
    const conversions = places.filter(isConversion)
    if (conversions.length > 0 && this.#isOutput(value, conversions, at, edited)) return new Converted(value)
    const containers = places.filter((place) => !isConversion(place))
    if (containers.length === 0) return withoutOrigins(value)
    if (isPlainObject(value)) return this.#visitObject(value, containers, at)
    const inner = { ...at, depth: at.depth + 1, isInCopy: false }
    const visit = (element: unknown, nested: readonly Schema[], index: number): unknown =>
      within(index, () => this.#visit(element, nested, inner))
    return mapElements(value, containers, visit) ?? value
  }

  #visitObject(
    object: Readonly<Record<string, unknown>>,
    containers: readonly Schema[],
    at: Position,
  ): object {
    const { [origin]: _, [patchedWith]: patch, ...prepared } = object as Record<string | symbol, unknown>
    const source = patch ?? object
    const from = originOf(source)
    const isInput =
      at.isStored !== true && this.#isInputObject(from?.tracked === source ? from?.stored : source)
    for (const name of Object.keys(object)) {
      if (at.depth === 0 && this.#options.isStored?.(name) === true) continue
      if (isInput && from?.converts(name) !== true) continue
      const schemas = schemasAt(containers, name)
      const outputs = schemas.length === 0 ? undefined : this.#unchangedOutputs(object, name, from)
      const position = {
        depth: at.depth + 1,
        name,
        parent: object,
        unchanged: outputs && Map.groupBy(outputs, ({ value }) => value),
        isInCopy: from?.tracked !== source,
        isStored: at.isStored === true,
      }
      prepared[name] = within(name, () => this.#visit(object[name], schemas, position))
    }
    return prepared
  }

  #isInputObject(value: unknown): boolean {
    return typeof value === 'object' && value !== null && this.#provenance.countInInput(value) > 0
  }

  /** The outputs in a property that the command has passed on or copied with its object. */
  #unchangedOutputs(
    object: Readonly<Record<string, unknown>>,
    name: string,
    from: Origin | undefined,
  ): readonly Output[] | undefined {
    const was = from?.property(name)
    if (was !== undefined && Object.is(was.value, object[name])) return was.outputs
    const copies = this.#provenance.copiesTo(object, name)
    const [first] = copies
    if (first === undefined) return undefined
    const uses = (this.#copyUses.get(first) ?? 0) + 1
    this.#copyUses.set(first, uses)
    // One object more than there were spreads may have an equal literal.
    if (uses > copies.length && this.#provenance.hasInText('literals', object[name])) return undefined
    return copies.flatMap(({ outputs }) => outputs)
  }

  /** Whether `value` must not be converted. In a union, any of several conversions may apply. */
  #isOutput(
    value: unknown,
    conversions: readonly Schema[],
    at: Position,
    edited: Edited | undefined,
  ): boolean {
    if (at.isStored === true) return validated(value, conversions)
    const unchanged = at.unchanged?.get(value)
    // `undefined` is an omitted field, unless the copied object has it too.
    if (value === undefined && unchanged === undefined) return false
    const outputs = unchanged ?? this.#provenance.sightingsOf(value)
    const matches = outputs.flatMap((output) =>
      conversions.map((target) => ({ output, target, verdict: compare(output, target) })),
    )
    const same = matches.find(({ verdict }) => verdict === 'same')
    const placed = matches.length > 0 ? this.#placement(value, unchanged !== undefined, at) : undefined
    if (placed === 'input') return false
    if (same !== undefined && (placed === 'kept' || !this.#mayBeInput(value, unchanged !== undefined, at)))
      return same.output.conversion === same.target || validated(value, [same.target])
    const editedBy = edited?.originIn(this.#provenance, at.name)
    const isUpdate = editedBy === 'update'
    const isInDoubt =
      isUpdate ||
      editedBy === 'unclear' ||
      matches.some(({ verdict }) => verdict !== 'other') ||
      (matches.length === 0 && editedBy !== 'input' && this.#mayBeDerived(value, conversions, at.name))
    if (!isInDoubt) return false
    const conversion = conversions.find((each) => attempt(each, value) !== undefined)
    if (conversion === undefined)
      return (
        (same !== undefined || (isUpdate && hasOtherType(conversions, value))) &&
        validated(value, conversions)
      )
    if (isIdempotent(conversion, value)) return false
    if (isUpdate) return validated(value, conversions)
    if (this.#options.isLenient === true) return same !== undefined
    throw new ValueError(
      'cannot tell whether this value is input or is converted already, and converting it would change it; ' +
        `wrap it in asInput() or asStored(), or give the part the option writes: 'output'`,
    )
  }

  /** For a value that is both an output and in the input: whether a spread has kept it, or it is the input of its own name. */
  #placement(value: unknown, isUnchanged: boolean, at: Position): 'input' | 'kept' | undefined {
    const { name, parent, isInCopy } = at
    const provenance = this.#provenance
    if (
      name === undefined ||
      !Object.is(parent?.[name] instanceof Edited ? parent[name].value : parent?.[name], value)
    )
      return undefined
    if ((isUnchanged && isInCopy !== true) || provenance.countInInput(value) === 0) return undefined
    const fields = provenance.inputFieldsWith(value)
    const placements = provenance.placementsOf(name, isUnchanged)
    if (placements.length > 0) {
      if (placements.every((one) => one === 'kept')) return 'kept'
      return fields.includes(name) && placements.every((one) => one === 'input') ? 'input' : undefined
    }
    // The text shows nothing, as for a wrapped command.
    if (isUnchanged) {
      const written = fields.filter((other) => other !== name && Object.is(parent?.[other], value))
      return written.length === provenance.countInInput(value) ? 'kept' : undefined
    }
    const isRead = provenance.sightingsOf(value).some(({ reads }) => reads > 0)
    return fields.includes(name) && !isRead ? 'input' : undefined
  }

  /** Whether a value that equals an output may be an input that is equal by chance. */
  #mayBeInput(value: unknown, isUnchanged: boolean, { isInCopy }: Position): boolean {
    if (typeof value === 'object' && value !== null) return false
    if (isUnchanged) return isInCopy === true && this.#isInInput(value)
    const uses = (this.#uses.get(value) ?? 0) + 1
    this.#uses.set(value, uses)
    const reads = this.#provenance.sightingsOf(value).reduce((sum, sighting) => sum + sighting.reads, 0)
    return uses > reads || this.#isInInput(value)
  }

  #mayBeDerived(value: unknown, conversions: readonly Schema[], name: string | undefined): boolean {
    const provenance = this.#provenance
    if (!conversions.some((conversion) => provenance.mayDerive(value, conversion))) return false
    // From 0, `+=` gives its operand.
    return (
      provenance.hasInText('updated', name) ||
      !(this.#isInInput(value) || provenance.hasInText('literals', value))
    )
  }

  #isInInput(value: unknown): boolean {
    return this.#provenance.isInInput(value, () =>
      (this.#unconverted ??= unconvertedIn(this.#value, [this.#schema])).has(value),
    )
  }
}

/** Checks the rules that follow a conversion. @throws ValueError */
function validated(value: unknown, conversions: readonly Schema[]): true {
  const stored = conversions.map(storedSchema)
  parse(stored.find((schema) => attempt(schema, value) !== undefined) ?? (stored[0] as Schema), value)
  return true
}

/** Whether the conversions reject the type of `value`, as opposed to its range. */
function hasOtherType(conversions: readonly Schema[], value: unknown): boolean {
  return conversions.every(
    (conversion) => z.safeParse(conversion, value).error?.issues[0]?.code === 'invalid_type',
  )
}
