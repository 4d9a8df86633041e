/**
 * What only Quorate's own packages need. These names are outside the compatibility promise: any release may change or remove them.
 *
 * @packageDocumentation
 */
export { type Guard, guardDirectory } from './disk/guard.ts'
export { snapshotIdOf } from './snapshots/snapshot-name.ts'
