import { inspect } from 'node:util'

/** One kind of stored data. Both calls use only the released API, so that a release can run them too. */
export interface Fixture {
  /** Fills the empty directory `path`. */
  write(path: string): Promise<void>
  /** Opens a copy, returns its contents, and checks that it accepts a write. */
  read(path: string): Promise<unknown>
  /** Keys of a recording that describe what its release wrote while it read, and that this release does not write. */
  readonly obsoleteKeys?: readonly string[]
}

/** Converts contents to JSON without losing the types that JSON lacks. */
export function toJson(contents: unknown): string {
  return JSON.stringify(contents, function (this: Record<string, unknown>, key, value) {
    const original = this[key]
    if (original instanceof Uint8Array) return { bytes: Buffer.from(original).toString('hex') }
    if (original instanceof Date) return { date: value }
    if (original instanceof Set) return { set: [...original] }
    if (original instanceof Map) return { map: [...original] }
    return typeof value === 'bigint' ? inspect(value) : value
  })
}
