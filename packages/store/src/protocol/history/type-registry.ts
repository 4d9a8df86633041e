import { z } from 'zod'
import {
  accepts,
  givesTags,
  noTagger,
  type Tagger,
  type Taggers,
  tagsVersionOf,
  type TypeId,
} from '../../state-machine/events/taggers.ts'
import type { Query } from './query.ts'

/** Events of one record id that may lack a tag which some tagger gives them: after `after`, up to and including `until`. */
export interface Doubt {
  readonly typeId: TypeId
  readonly after: number
  readonly until: number
}

const count = z.int().nonnegative()
const name = z.string().max(1_024)

const stateSchema = z.object({
  /** The offset of the last event. */
  last: count,
  /** It tagged every event after `since`. */
  writer: name,
  since: count,
  /** No tag remains that a lower `tagsVersion` gave before this one was recorded. */
  version: count,
  /** Every event up to the offset has the tags that the tagger gives it. Oldest entry first. */
  compared: z.array(z.tuple([name, count])),
})

const registrySchema = z.object({
  types: z.record(name, stateSchema),
  /** Groups of record ids that are one type. */
  links: z.array(z.array(name)),
})

const reportSchema = z.object({
  /** See `Page.generation`. The report says nothing about another one. */
  generation: count,
  types: z.array(z.object({ typeId: name, tagger: name, until: count, isExact: z.boolean() })),
  links: z.array(z.array(name)),
})

/** A registry as plain data. */
export type SavedRegistry = z.output<typeof registrySchema>

/** The result of comparing stored tags with those of a process. With `isExact`, no event has any other tag either. */
export type TagReport = z.output<typeof reportSchema>

type TypeState = z.output<typeof stateSchema>

/** Taggers that are remembered for each record id. One that is forgotten costs a comparison. */
const maxTaggers = 16

/**
 * What the log says about the record ids of events: which are one type, and which events are known to have the tags of which
 * tagger. An index derives it from the log, so it always describes the tags in that index.
 */
export class TypeRegistry {
  readonly #types: Map<TypeId, TypeState>
  readonly #links = new Map<TypeId, TypeId[]>()

  constructor({ types, links }: SavedRegistry = { types: {}, links: [] }) {
    this.#types = new Map(Object.entries(structuredClone(types)))
    for (const group of links) this.link(group)
  }

  /** @throws Error */
  static decode(bytes: Uint8Array): TypeRegistry {
    return new TypeRegistry(registrySchema.parse(JSON.parse(Buffer.from(bytes).toString())))
  }

  encode(): Uint8Array {
    return Buffer.from(JSON.stringify(this))
  }

  toJSON(): SavedRegistry {
    return { types: Object.fromEntries(this.#types), links: [...new Set(this.#links.values())] }
  }

  /** The next event, at `offset`, has the tags that `tagger` gave it. */
  written(typeId: TypeId, tagger: Tagger, offset: number): void {
    const state = this.#types.getOrInsertComputed(typeId, () => ({
      last: 0,
      writer: tagger,
      since: 0,
      version: tagsVersionOf(tagger),
      compared: [],
    }))
    if (state.writer !== tagger) {
      if (comparedUntil(state, state.writer) >= state.since) setCompared(state, state.writer, state.last)
      state.writer = tagger
      state.since = state.last
    }
    state.last = offset
  }

  /** The event at `offset` was replaced by one with the tags of `tagger`. What other taggers give it is unknown. */
  masked(typeId: TypeId, tagger: Tagger, offset: number): void {
    this.written(typeId, tagger, Math.max(offset, this.#types.get(typeId)?.last ?? 0))
    for (const entry of this.#types.get(typeId)!.compared)
      if (entry[0] !== tagger) entry[1] = Math.min(entry[1], offset - 1)
  }

  /** Records that these ids are one type. */
  link(typeIds: readonly TypeId[]): void {
    if (this.areLinked(typeIds)) return
    const group = [...new Set(typeIds.flatMap((id) => this.#links.get(id) ?? [id]))]
    for (const id of group) this.#links.set(id, group)
  }

  /** `typeId` and the other record ids of its type. */
  linkedWith(typeId: TypeId): readonly TypeId[] {
    return this.#links.get(typeId) ?? [typeId]
  }

  areLinked([first, ...others]: readonly TypeId[]): boolean {
    return others.every((id) => id === first || this.#links.get(id)?.includes(first as TypeId) === true)
  }

  /** Takes the facts of a report on this generation. */
  take({ types, links }: Omit<TagReport, 'generation'>): void {
    for (const group of links) this.link(group)
    for (const { typeId, tagger, until, isExact } of types) {
      const state = this.#types.get(typeId)
      if (state === undefined) continue
      setCompared(state, tagger, Math.max(until, comparedUntil(state, tagger)))
      if (isExact) state.version = Math.max(state.version, tagsVersionOf(tagger))
    }
  }

  /** Every event of `typeId` now has the tags of `tagger`, and no others. */
  replace(typeId: TypeId, tagger: Tagger): void {
    const state = this.#types.get(typeId)
    if (state === undefined) return
    const version = Math.max(state.version, tagsVersionOf(tagger))
    this.#types.set(typeId, { last: state.last, writer: tagger, since: 0, version, compared: [] })
  }

  /** Whether `tagger` has a higher `tagsVersion` than the stored tags, and so may remove some. */
  isNewer(typeId: TypeId, tagger: Tagger): boolean {
    return tagsVersionOf(tagger) > (this.#types.get(typeId)?.version ?? Infinity)
  }

  /** The `tagsVersion` that tagged the event at `offset`; undefined if that event is not recorded yet. */
  versionAt(typeId: TypeId, offset: number): number | undefined {
    const state = this.#types.get(typeId)
    if (state === undefined || offset > state.last) return undefined
    return offset > state.since ? tagsVersionOf(state.writer) : state.version
  }

  /** Whether no other tagger can have given an event of `typeId` a tag. */
  hasOnlyTagsOf(typeId: TypeId, tagger: Tagger): boolean {
    const { writer = tagger, since = 0, compared = [] } = this.#types.get(typeId) ?? {}
    return writer === tagger && since === 0 && compared.every(([each]) => each === tagger)
  }

  /** The events after offset `after` that are not known to have the tags that `taggers` give them. Usually there are none. */
  doubts(taggers: Taggers, after: number = 0): Doubt[] {
    const doubts: Doubt[] = []
    for (const [typeId, tagger] of taggers) {
      const state = this.#types.get(typeId)
      if (state === undefined) continue
      const until = accepts(tagger, state.writer) ? state.since : state.last
      if (until <= after || !givesTags(tagger)) continue
      const from = Math.max(after, comparedUntil(state, tagger))
      if (from < until) doubts.push({ typeId, after: from, until })
    }
    return doubts
  }

  /** `query` with the other record ids of its types, except those that the caller knows, and so has chosen to leave out. */
  withLinks(query: Query, known: Taggers | undefined): Query {
    if (this.#links.size === 0) return query
    return query.map(({ tags, typeIds }) => {
      const linked = typeIds.flatMap((id) => this.#links.get(id) ?? []).filter((id) => !known?.has(id))
      return { tags, typeIds: linked.length === 0 ? typeIds : [...new Set([...typeIds, ...linked])] }
    })
  }

  /** A copy that describes the events up to `offset`. Without `trustsTags`, it vouches for no tags. */
  until(offset: number, trustsTags: boolean = true): TypeRegistry {
    const copy = new TypeRegistry(this.toJSON())
    for (const state of copy.#types.values()) {
      state.last = Math.min(state.last, offset)
      state.since = Math.min(state.since, offset)
      state.compared = trustsTags
        ? state.compared.map(([tagger, until]) => [tagger, Math.min(until, offset)])
        : []
      if (!trustsTags) state.writer = noTagger
    }
    return copy
  }
}

/** The doubts that could change the result of `query` up to offset `until`. */
export function doubtsAbout(query: Query, doubts: readonly Doubt[], until: number): readonly Doubt[] {
  return doubts.filter(({ typeId, after }) => after < until && selectsByTag(query, typeId))
}

/** Whether the tags of an event of `typeId` can decide if it matches. */
export function selectsByTag(query: Query, typeId: TypeId): boolean {
  return query.some(
    ({ tags, typeIds }) => tags.length > 0 && (typeIds.length === 0 || typeIds.includes(typeId)),
  )
}

export function encodeReport(report: TagReport): Uint8Array {
  return Buffer.from(JSON.stringify(report))
}

/** @throws Error */
export function decodeReport(bytes: Uint8Array): TagReport {
  return reportSchema.parse(JSON.parse(Buffer.from(bytes).toString()))
}

function comparedUntil({ compared }: TypeState, tagger: Tagger): number {
  return compared.reduce((last, [each, until]) => (accepts(tagger, each) ? Math.max(last, until) : last), 0)
}

function setCompared(state: TypeState, tagger: Tagger, until: number): void {
  state.compared = state.compared.filter(([each]) => each !== tagger).slice(1 - maxTaggers)
  state.compared.push([tagger, until])
}
