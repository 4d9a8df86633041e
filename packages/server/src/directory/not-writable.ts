import { ServerError } from '../errors.ts'

/** The error for a directory or file that this process may not write to. */
export function notWritable(path: string, cause: unknown): ServerError {
  return new ServerError(
    'DIRECTORY_NOT_WRITABLE',
    `${path} cannot be written to (${(cause as NodeJS.ErrnoException).code})`,
    'Give the user that runs the node write access, or mount the file system read-write',
    { cause },
  )
}

/** Whether `code` means that access to another user's directory was denied. */
export function isKeptOut(code: string | undefined): boolean {
  return code === 'EACCES' || code === 'EPERM'
}
