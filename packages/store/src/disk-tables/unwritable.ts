import { errorCode } from '@quorate/base'
import { StoreError } from '../errors.ts'

const permissions = 'Let the process write to the directory `table-files`'

/** The remedies for the system errors that more disk space would not cure. */
const remedies: ReadonlyMap<string | undefined, string> = new Map([
  ['EMFILE', "Raise the process's limit of open files, or close some"],
  ['ENFILE', "Raise the system's limit of open files, or close some"],
  ['EACCES', permissions],
  ['EPERM', permissions],
  ['EROFS', 'Mount the file system for writing'],
])

/** STORE_DISK_FULL or STORE_TABLE_UNWRITABLE, for a write that has failed. */
export function unwritable(cause: unknown): StoreError {
  const reason = errorCode(cause)
  const remedy = remedies.get(reason)
  const message = `cannot write the files of the tables: ${(cause as Error).message}. Nothing is lost. ${remedy ?? 'Enlarge or repair the disk'}`
  return new StoreError(remedy ? 'STORE_TABLE_UNWRITABLE' : 'STORE_DISK_FULL', message, { reason }, { cause })
}
