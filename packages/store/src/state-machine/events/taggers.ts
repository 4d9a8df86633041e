import { hash } from 'node:crypto'

/** The record id of an event, as in an outline: `10.3` is record 3 in scope 10. */
export type TypeId = string

/**
 * Names the code that gives the events of one record id their tags: the `tagsVersion`, or 0, a colon, and a hash. The hash is
 * empty if there is no `tags` function. Different taggers may still give equal tags; only a comparison of events shows that.
 */
export type Tagger = string

/** The taggers of one process, for every record id of an event in its definition. */
export type Taggers = ReadonlyMap<TypeId, Tagger>

/** The tagger of events whose tags no known code gave. */
export const noTagger: Tagger = ''

/** The only tag of an event whose tags could not be computed. Such an event matches every tag. No user's tag is empty. */
export const unknownTag = ''

/** The tagger with this version, and with a hash of `evidence` if there is any. */
export function taggerOf(version: number, evidence?: string): Tagger {
  return `${version}:${evidence === undefined ? '' : hash('sha256', evidence, 'base64url').slice(0, 11)}`
}

/** The declared `tagsVersion`, or 0. */
export function tagsVersionOf(tagger: Tagger): number {
  return Number.parseInt(tagger, 10) || 0
}

/** Whether it can give an event any tag. */
export function givesTags(tagger: Tagger): boolean {
  return !tagger.endsWith(':')
}

/** Stands for every tagger with the `tagsVersion` of `tagger`. A caller that may not compare events claims it. It is never stored. */
export function anyOfVersion(tagger: Tagger): Tagger {
  return `${tagsVersionOf(tagger)}:*`
}

/** Whether a caller that claims the tagger `claimed` accepts the tags that `tagger` gave. */
export function accepts(claimed: Tagger, tagger: Tagger): boolean {
  return claimed === tagger || (claimed.endsWith('*') && claimed === anyOfVersion(tagger))
}
