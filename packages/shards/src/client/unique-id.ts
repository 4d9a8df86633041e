import { randomBytes } from 'node:crypto'

/** 32 hexadecimal digits. Two clients with one id would get each other's results, and the option `random` may be seeded. */
export function uniqueId(): string {
  return randomBytes(16).toString('hex')
}
