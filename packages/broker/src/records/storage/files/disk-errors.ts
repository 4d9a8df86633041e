import { errorCode } from '@quorate/base'
import { errorMessage } from '@quorate/base/internal'
import { LogError } from '@quorate/log'
import { remedyFor } from '../../../errors.ts'

/** Linux reports a failed checksum of the file system as EBADMSG, and corrupt metadata as EUCLEAN. Node.js has names for neither. */
const corruptionNumbers: ReadonlySet<unknown> = new Set([-74, -117])

function hasCode(error: unknown, codes: readonly string[]): boolean {
  const code = errorCode(error) ?? ''
  return code === 'LOG_IO' ? hasCode((error as Error).cause, codes) : codes.includes(code)
}

/** Whether an operation failed for lack of file descriptors or memory, before it did anything. */
export function isExhaustion(error: unknown): boolean {
  return hasCode(error, ['EMFILE', 'ENFILE', 'ENOMEM'])
}

/** Whether an operation failed for lack of space, inodes, file descriptors or memory, and may succeed later. */
export function isShortage(error: unknown): boolean {
  return isExhaustion(error) || hasCode(error, ['ENOSPC', 'EDQUOT', 'EFBIG'])
}

/** Whether a failed read shows that the bytes are gone. Any other error says nothing about them. */
export function isLoss(error: unknown): boolean {
  return (
    hasCode(error, ['EIO', 'ENODATA', 'ENOENT', 'EISDIR', 'ENOTDIR']) ||
    corruptionNumbers.has((error as NodeJS.ErrnoException).errno)
  )
}

/** For `catch`: a missing file gives `undefined`. */
export function ifMissing(error: unknown): undefined {
  if (errorCode(error) !== 'ENOENT') throw error
}

/** For `catch`: what is missing or on a bad sector gives `undefined`. */
export function ifLost(error: unknown): undefined {
  if (!isLoss(error)) throw error
}

/**
 * The error for a failed sync or close, which is never a shortage. Linux reports a failed write-back once and then treats the pages
 * as written, so a second attempt would succeed without them.
 */
export function notDurable(path: string, cause: unknown): Error {
  return new Error(`cannot make ${path} durable: ${errorMessage(cause)}`, { cause })
}

/** The message of an error, with its remedy if one is known. */
export function withRemedy(error: unknown): string {
  const [message, remedy] = [errorMessage(error), remedyFor(error)]
  return remedy === undefined || message.endsWith(remedy) ? message : `${message}; ${remedy}`
}

/** Gives an error of the file system its code. `action` names what has failed on `path`. */
export function ioError(action: string, path: string, cause: unknown): LogError {
  if (cause instanceof LogError) return cause
  const isFull = isShortage(cause) && !isExhaustion(cause)
  const code = hasCode(cause, ['EACCES', 'EPERM', 'EROFS'])
    ? 'LOG_NOT_WRITABLE'
    : isFull
      ? 'LOG_DISK_FULL'
      : 'LOG_IO'
  return new LogError(code, `cannot ${action} ${path}: ${withRemedy(cause)}`, { path }, { cause })
}
