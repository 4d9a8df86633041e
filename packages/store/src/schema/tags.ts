import { inspect } from 'node:util'

/** Tags of one event or one filter. */
const maxTags = 32
/** UTF-8 bytes of a tag or an idempotency key. */
const maxNameBytes = 255

/** Why `name` cannot be a tag or an idempotency key; undefined if it can. */
export function nameFault(name: unknown): string | undefined {
  if (typeof name !== 'string')
    return `expected a string, not ${inspect(name, { depth: 0, maxArrayLength: 3 })}`
  if (!name.isWellFormed()) return 'it has half of a surrogate pair'
  // A UTF-16 unit takes at most 3 bytes.
  const bytes = 3 * name.length <= maxNameBytes ? name.length : Buffer.byteLength(name)
  return bytes > 0 && bytes <= maxNameBytes
    ? undefined
    : `it has ${bytes} bytes; the limits are 1 and ${maxNameBytes}`
}

/** Why `tags` is not a valid list of tags; undefined if it is. */
export function tagsFault(tags: unknown): string | undefined {
  if (!Array.isArray(tags)) return 'tags: expected an array of strings'
  if (tags.length > maxTags) return `tags: there are ${tags.length}; the limit is ${maxTags}`
  for (let index = 0; index < tags.length; index++) {
    const fault = nameFault(tags[index])
    if (fault !== undefined) return `tags.${index}: ${fault}`
  }
  return undefined
}
