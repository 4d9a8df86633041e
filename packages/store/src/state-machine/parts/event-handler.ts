import type { Any } from '../../schema/definition/any.ts'
import type { Event, Followed } from '../../schema/definition/parts.ts'
import { type Slot, slotsUsed } from '../../schema/definition/plan.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { FieldsCodec } from '../../schema/codecs/fields.ts'
import { fieldsCodecOf } from '../../schema/codecs/schema.ts'
import { inside, ValueError } from '../../schema/codecs/value-error.ts'
import type { Indexed, Upcast } from '../../schema/definition/events.ts'
import { ByteReader, UnreadableBytesError } from '../../schema/bytes/byte-reader.ts'
import { action } from '../../schema/record.ts'
import type { FieldShapes, PartShape } from '../../schema/codecs/shape.ts'
import { PartTypes } from '../../schema/types/part-types.ts'
import { checkChange, violationOf } from '../../schema/zod/parse.ts'
import { storedSchema } from '../../schema/zod/variants.ts'
import type { Schema } from '../../schema/zod/walk.ts'
import { DataHandler } from './data-handler.ts'
import {
  type Access,
  assertReadable,
  assertWritable,
  type Folding,
  type PartHandler,
  type Shown,
} from './part-handler.ts'

const scratch = new ByteWriter()

/** Runs the `changes` of an event, and reads an earlier version as the current one. An event has no image of its own. */
export class EventHandler extends DataHandler implements PartHandler {
  readonly empty = undefined
  readonly shape: PartShape
  readonly typeId: string
  readonly tags: Indexed['tags']
  readonly tagsVersion: Indexed['tagsVersion']
  readonly erased: Indexed['erased']
  /** The upcast, if this is an earlier version. */
  readonly up: Upcast['up'] | undefined
  /** A member that does not know this event would leave it out of streams and conditions. */
  readonly mustBeKnown: boolean
  /** A command's fold of it leaves in `Folding.told` what `tags` gets. No other function has seen that. */
  readonly keepsData: boolean
  readonly #follow: Followed['follow'] | undefined
  readonly #currentFields: FieldsCodec | undefined
  /** Checks the upcast's result. */
  readonly #currentTypes: PartTypes | undefined

  /** @throws ValueError */
  constructor(slot: Slot, event: Event<Any> & Partial<Followed> & Indexed) {
    super(slot, event, event.follow === undefined ? action.tell : action.fold)
    this.typeId = slot.ids.join('.')
    this.tags = event.tags
    this.tagsVersion = event.tagsVersion
    this.erased = event.erased
    this.up = event.readAs?.up
    this.mustBeKnown = event.tags !== undefined || event.upcasts !== undefined
    this.keepsData = event.tags !== undefined && event.follow === undefined && event.readAs === undefined
    this.#follow = event.follow
    this.#currentFields = event.readAs && fieldsCodecOf(event.readAs.event)
    this.#currentTypes = this.#currentFields && new PartTypes(this.#currentFields.fields)
    const changes = event.follow !== undefined
    const uses = Array.from(slotsUsed(slot.scope, event.uses), ({ ids }) => ids.join('.')).toSorted()
    this.shape = { kind: 'event', changes, ...(changes && { uses }), fields: this.storedFields }
  }

  get storedFields(): FieldShapes {
    return this.fields.shapes
  }

  /**
   * Reads the rest of a record, in the current version.
   *
   * @param isForReader - the event must have its type
   * @throws UnreadableBytesError, ValueError, and what the upcast throws
   */
  dataOf(itsAction: number, count: number, from: ByteReader, isForReader = true): unknown {
    const stored = this.read(itsAction, count, from)
    if (isForReader) assertReadable(this, stored)
    const data = this.#current(stored)
    if (isForReader && this.#currentTypes)
      assertReadable({ slot: this.slot, types: this.#currentTypes }, data)
    return data
  }

  /** Which rule of its fields the stored `data` breaks, if any. */
  violationIn(data: object): string | undefined {
    const { fields, refinement } = this.fields
    for (const { name, schema } of fields) {
      const problem = violationOf(storedSchema(schema as Schema), Reflect.get(data, name))
      if (problem !== undefined) return `${this.slot.name}.${name}${problem}`
    }
    const problem = refinement && violationOf(refinement, data)
    return problem && this.slot.name + problem
  }

  /**
   * Encodes `data` as the replacement of the stored `before`. It may break rules that `before` breaks too,
   * since those may be newer than the event.
   *
   * @throws ValueError
   */
  replacementOf(before: object, data: object): Uint8Array {
    const out = new ByteWriter(64)
    try {
      this.write(out, { data }, 'stored')
    } catch (error) {
      if (!(error instanceof ValueError)) throw error
      out.length = 0
      this.write(out, { data }, false)
      this.#checkChange(before, data)
    }
    return out.written()
  }

  override show(itsAction: number, count: number, from: ByteReader): Shown {
    return { data: this.dataOf(itsAction, count, from) }
  }

  fold(itsAction: number, count: number, from: ByteReader, folding: Folding): void {
    if (folding.isExecuting && this.keepsData) {
      from.isImage = false
      folding.told = this.read(itsAction, count, from)
      return assertWritable(this, folding.told)
    }
    // It is made for `changes` alone, and what they write is copied.
    from.freezes = false
    const data = this.read(itsAction, count, from)
    if (folding.isExecuting) assertWritable(this, data)
    // What was written when nothing followed from the event changes nothing later either.
    if (itsAction === action.tell) return
    if (this.#follow === undefined)
      throw new UnreadableBytesError('it changed tables, and the event no longer has `changes`')
    folding.follow(this.slot, this.#follow, this.#current(data))
  }

  *snapshot(): Generator<void, void, undefined> {}

  writer(access: Access): unknown {
    return (data: unknown) => access.write(this, { data })
  }

  #checkChange(before: object, data: object): void {
    const { fields, refinement } = this.fields
    for (const { name, schema } of fields) {
      try {
        checkChange(storedSchema(schema as Schema), Reflect.get(before, name), Reflect.get(data, name))
      } catch (error) {
        throw inside(name, error)
      }
    }
    if (refinement !== undefined) checkChange(refinement, before, data)
  }

  /** Encoding the upcast's result validates it, and fills in defaults, except inside packed values. */
  #current(stored: unknown): unknown {
    if (this.#currentFields === undefined) return stored
    const data = this.up?.(stored as never)
    scratch.length = 0
    const count = this.#currentFields.write(scratch, data, 'stored')
    return this.#currentFields.read(new ByteReader().reset(scratch.written()), count)
  }
}
