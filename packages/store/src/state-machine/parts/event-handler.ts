import type { Any } from '../../schema/definition/any.ts'
import type { Event, Followed } from '../../schema/definition/parts.ts'
import { type Slot, slotsUsed } from '../../schema/definition/plan.ts'
import { type ByteReader, UnreadableBytesError } from '../../schema/bytes/byte-reader.ts'
import { action } from '../../schema/record.ts'
import type { PartShape } from '../../schema/codecs/shape.ts'
import { DataHandler } from './data-handler.ts'
import type { Access, Folding, PartHandler } from './part-handler.ts'

/** Has tables follow from events. An event has no image of its own. */
export class EventHandler extends DataHandler implements PartHandler {
  readonly empty = undefined
  readonly shape: PartShape
  readonly #follow: Followed['follow'] | undefined

  /** @throws ValueError */
  constructor(slot: Slot, event: Event<Any> & Partial<Followed>) {
    super(slot, event, event.follow === undefined ? action.tell : action.fold)
    this.#follow = event.follow
    const changes = event.follow !== undefined
    const uses = Array.from(slotsUsed(slot.scope, event.uses), ({ ids }) => ids.join('.')).toSorted()
    this.shape = { kind: 'event', changes, ...(changes && { uses }), fields: this.fields.shapes }
  }

  fold(itsAction: number, count: number, from: ByteReader, folding: Folding): void {
    // It is made for `changes` alone, and what they write is copied.
    from.freezes = false
    const data = this.read(itsAction, count, from)
    // What was written when nothing followed from the event changes nothing later either.
    if (itsAction === action.tell) return
    if (this.#follow === undefined)
      throw new UnreadableBytesError('it changed tables, and the event no longer has `changes`')
    folding.follow(this.slot, this.#follow, data)
  }

  *snapshot(): Generator<void, void, undefined> {}

  writer(access: Access): unknown {
    return (data: unknown) => access.write(this, { data })
  }
}
