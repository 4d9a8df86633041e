import { errorCode } from '@quorate/base'
import type { Terminal } from './terminal.ts'
import { ServerError } from '../errors.ts'
import { encodingFault, mebibyte, readText } from '../files/read-text.ts'

/** The source of a password. It is never an argument, because other users of the machine can read those. */
export interface PasswordOptions {
  readonly passwordFile?: string
  readonly passwordVariable?: string
}

/**
 * Reads a new password from a file, a variable or a prompt.
 *
 * @throws PASSWORD_MISSING: it is empty or unreadable, or the two entries differ
 */
export async function readPassword(
  { passwordFile, passwordVariable }: PasswordOptions,
  user: string,
  { askSecret }: Pick<Terminal, 'askSecret'>,
): Promise<string> {
  if (passwordFile !== undefined) return checked(firstLineOf(passwordFile), passwordFile)
  if (passwordVariable !== undefined)
    return checked(process.env[passwordVariable] ?? '', 'the variable that --password-variable names')
  if (askSecret === undefined) throw missing('no password was given, and standard input is not a terminal')
  const password = await askSecret(`New password for ${user}: `)
  if (password === '') throw missing('no password was typed')
  if ((await askSecret('Repeat the password: ')) !== password) throw missing('the two passwords differ')
  return password
}

function firstLineOf(file: string): string {
  // The argument may be the password itself.
  const unreadable = (_: string, { cause }: ErrorOptions): Error =>
    missing(`the file that --password-file names cannot be read (${errorCode(cause)})`)
  const [line = ''] = readText(file, { maxBytes: mebibyte, unreadable, invalid: missing }).split(/[\r\n]/, 1)
  const fault = encodingFault(line)
  if (fault !== undefined) throw missing(`${file}:1: ${fault}`)
  return line
}

function checked(password: string, where: string): string {
  if (password !== '') return password
  throw missing(`no password found in ${where}`)
}

function missing(what: string): ServerError {
  return new ServerError(
    'PASSWORD_MISSING',
    what,
    'Type the password twice, or supply it with --password-file or --password-variable',
  )
}
