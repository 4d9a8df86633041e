import type { Query } from '../../../protocol/history/query.ts'

const maxEntries = 16_384

/**
 * The tags that stored events lack. Beyond a limit it keeps only their first characters, so it may include a tag that no event
 * lacks, but never omits one.
 */
export class MissingTags {
  /** The last offset that lacks a tag with this prefix. */
  #offsets = new Map<string, number>()
  #length = 255

  add(tag: string, offset: number): void {
    this.#offsets.set(tag.slice(0, this.#length), offset)
    while (this.#offsets.size > maxEntries && this.#length > 1) this.#shorten()
  }

  /** Whether an event after offset `after` may lack a tag of `query`. */
  affects(query: Query, after: number): boolean {
    const isMissing = (tag: string): boolean => (this.#offsets.get(tag.slice(0, this.#length)) ?? 0) > after
    return this.#offsets.size > 0 && query.some(({ tags }) => tags.some(isMissing))
  }

  #shorten(): void {
    const before = this.#offsets
    const shortened = new Map<string, number>()
    const longest = [...before.keys()].reduce((length, tag) => Math.max(length, tag.length), 0)
    this.#length = Math.max(1, Math.floor(0.75 * longest))
    for (const [tag, offset] of before) {
      const prefix = tag.slice(0, this.#length)
      shortened.set(prefix, Math.max(offset, shortened.get(prefix) ?? 0))
    }
    this.#offsets = shortened
  }
}
