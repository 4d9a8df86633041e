import { recordedSchemaId } from '../../protocol/announcements.ts'
import type { TypeId } from '../../state-machine/events/taggers.ts'
import { decodeRecordedSchema } from '../../state-machine/migrations/recorded-schema.ts'

interface Decoded {
  readonly text: string | undefined
  readonly names: ReadonlyMap<TypeId, string>
  readonly masked: readonly TypeId[]
}

/** What the recorded schema says about the events of every definition that has written. */
export class RecordedEvents {
  readonly #memberSchemas: () => ReadonlyMap<number, string>
  #decoded: Decoded = { text: undefined, names: new Map(), masked: [] }

  constructor(memberSchemas: () => ReadonlyMap<number, string>) {
    this.#memberSchemas = memberSchemas
  }

  /** By record id. */
  get names(): Decoded['names'] {
    return this.#current().names
  }

  /** The record ids of the events that have `erased`. */
  get masked(): Decoded['masked'] {
    return this.#current().masked
  }

  #current(): Decoded {
    const text = this.#memberSchemas().get(recordedSchemaId)
    if (this.#decoded.text === text) return this.#decoded
    const { outline, masked = [] } = decodeRecordedSchema(text ?? '{}')
    const events = Object.entries(outline).filter(([, { kind }]) => kind === 'event')
    return (this.#decoded = { text, names: new Map(events.map(([id, { name }]) => [id, name])), masked })
  }
}
