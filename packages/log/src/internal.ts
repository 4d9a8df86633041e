/**
 * What only Quorate's own packages need. These names are outside the compatibility promise: any release may change or remove them.
 *
 * @packageDocumentation
 */
export { type DiskRoom, diskRoom } from './disk/disk-room.ts'
export { diskSpaceOf } from './disk/disk-space.ts'
export { tryLockFile } from './disk/file-lock.ts'
export { type Guard, guardDirectory } from './disk/guard.ts'
export { makeTemporaryDirectory, removeTemporaryDirectory } from './disk/temporary-directory.ts'
export { type AuditedLevel, openAuditedLevel } from './opening/audited-level.ts'
export { snapshotIdOf } from './snapshots/snapshot-name.ts'
export { encodeBatchPieces, encodeBatchesInto } from './format/wire.ts'
