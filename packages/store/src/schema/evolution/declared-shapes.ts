/** Differences between two layouts that the stored values decide about: the values of an enum, and an output that a pipe declares. */
import type { Outline } from '../codecs/shape.ts'

/** Whether a pipe after a transform can turn the layout `from` into `to`. A transform among its options makes a union packed. */
export function mayDeclare(from: unknown, to: unknown): boolean {
  return from === 'packed transform' || (from === 'packed union' && has(to, 'union'))
}

/** `stored`, with the enums that `own` has in their places. An enum reads any primitive. */
export function withEnumsOf(stored: Outline, own: Outline): Outline {
  return align(stored, own, (was, now) => has(was, 'one') && has(now, 'one'))
}

/** `was`, with the parts of `now` in the places for which `replaces` holds. */
export function align<T>(was: T, now: unknown, replaces: (was: unknown, now: unknown) => boolean): T {
  if (now === undefined || now === null) return was
  if (replaces(was, now)) return now as T
  if (typeof was !== 'object' || was === null) return was
  // A default is a value, and not a layout.
  const entries = Object.entries(was).map(([key, item]): [string, unknown] => [
    key,
    key === 'default' ? item : align(item, Reflect.get(Object(now) as object, key), replaces),
  ])
  return (Array.isArray(was) ? entries.map(([, item]) => item) : Object.fromEntries(entries)) as T
}

function has(shape: unknown, key: string): boolean {
  return typeof shape === 'object' && shape !== null && key in shape
}
