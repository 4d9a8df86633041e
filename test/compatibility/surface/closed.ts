import type { Surface } from './surface.ts'

/**
 * The entry point whose recorded surface stays as release 0.5 left it. It exposes the parts of a store's node, and another
 * recording would make each new member of those permanent.
 */
export const closedEntryPoint = '@quorate/store/testing'

/** What a new release records of `surface`. The recordings of earlier releases keep protecting the closed entry point. */
export function withoutClosedEntryPoint(surface: Surface): Surface {
  return Object.fromEntries(
    Object.entries(surface).filter(([name]) => name.split(' ')[0] !== closedEntryPoint),
  )
}
