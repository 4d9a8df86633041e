import { nodeOf } from '../../src/api/node-of.ts'
import type { Any } from '../../src/schema/definition/any.ts'

/** The node behind a store, with the parts that `Store` does not declare. */
export const inside = (store: Any): Any => nodeOf(store, 'a test')
