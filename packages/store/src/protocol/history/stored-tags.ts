import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { EventCatalog, WrittenEvent } from '../../state-machine/events/event-catalog.ts'
import { noTagger, type Tagger, type Taggers, type TypeId } from '../../state-machine/events/taggers.ts'
import { VarintReader, writeText, writeVarint } from '../../schema/bytes/varint.ts'
import { readTexts, TagList, writeTexts } from './tag-list.ts'

/** What a transaction says about a record id that it has events of. */
interface WrittenType {
  readonly typeId: TypeId
  readonly tagger: Tagger
  /** The other record ids of the same event, which upcasts link. */
  readonly links: readonly TypeId[]
}

/** What the log stores beside the record of an event. */
export interface StoredTags {
  readonly offset: number
  /** The offset of the last record of its command. */
  readonly commandEnd: number
  readonly type: WrittenType
  readonly tags: TagList
}

/** Collects the tags of the events of one transaction. docs/formats/events.md describes the bytes. */
export class TagWriter {
  readonly #catalog: Pick<EventCatalog, 'linksOf'>
  readonly #taggers: Taggers
  readonly #out = new ByteWriter()
  readonly #types = new Map<TypeId, number>()
  #offset = 0

  constructor(catalog: Pick<EventCatalog, 'linksOf'>, taggers: Taggers) {
    this.#catalog = catalog
    this.#taggers = taggers
  }

  get length(): number {
    return this.#out.length
  }

  /** Adds the events of the next command. */
  add(events: readonly WrittenEvent[], commandEnd: number): void {
    const out = this.#out
    for (const { offset, typeId, tags } of events) {
      writeVarint(out, offset - this.#offset)
      writeVarint(out, commandEnd - offset)
      this.#offset = offset
      const known = this.#types.get(typeId)
      writeVarint(out, known ?? this.#types.size)
      if (known === undefined) {
        this.#types.set(typeId, this.#types.size)
        writeText(out, typeId)
        writeText(out, this.#taggers.get(typeId) ?? noTagger)
        writeTexts(out, this.#catalog.linksOf(typeId))
      }
      writeTexts(out, tags)
    }
  }

  /** Starts the next transaction. @returns the bytes of this one, valid until the next `add` */
  take(): Uint8Array {
    const bytes = this.#out.written()
    this.#out.length = this.#offset = 0
    this.#types.clear()
    return bytes
  }
}

/** What a {@link TagWriter} wrote, in the order of the offsets. @throws RangeError */
export function readStoredTags(bytes: Uint8Array): StoredTags[] {
  const from = new VarintReader(bytes)
  const types: WrittenType[] = []
  const events: StoredTags[] = []
  for (let offset = 0; from.left > 0;) {
    offset += from.varint()
    const commandEnd = offset + from.varint()
    const number = from.varint()
    if (number === types.length)
      types.push({ typeId: from.text(), tagger: from.text(), links: readTexts(from) })
    const type = types[number]
    if (type === undefined) throw new RangeError(`the tags at offset ${offset} name no type`)
    events.push({ offset, commandEnd, type, tags: TagList.read(from) })
  }
  return events
}
