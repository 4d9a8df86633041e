import { createHash, createHmac, pbkdf2, randomBytes, timingSafeEqual } from 'node:crypto'
import { promisify } from 'node:util'

/** The supported mechanisms of RFC 5802 and RFC 7677, with Node.js's names for their hashes. */
const scramHashes = { 'SCRAM-SHA-256': 'sha256', 'SCRAM-SHA-512': 'sha512' } as const

/** A supported SCRAM mechanism, by its SASL name. */
export type ScramMechanism = keyof typeof scramHashes

/** What a server stores to verify a password. The password cannot be recovered from it except by guessing. */
export interface ScramCredential {
  readonly salt: Uint8Array
  readonly iterations: number
  readonly storedKey: Uint8Array
  readonly serverKey: Uint8Array
}

/** The allowed range of hash iterations. RFC 7677 sets the minimum; more than the maximum would stall a login. */
export const scramIterations = { fewest: 4_096, most: 1_000_000 } as const

const derive = promisify(pbkdf2)

/** Derives the salted password with PBKDF2. This is the only expensive step. */
export async function saltPassword(
  mechanism: ScramMechanism,
  password: string,
  { salt, iterations }: Pick<ScramCredential, 'salt' | 'iterations'>,
): Promise<Uint8Array> {
  // The error of Node.js would quote it.
  if (['number', 'bigint'].includes(typeof password)) throw new TypeError('the password must be a string')
  const hash = scramHashes[mechanism]
  return derive(password, salt, iterations, hash === 'sha256' ? 32 : 64, hash)
}

/**
 * Derives the credential that a server stores. As in Kafka, the password is encoded as UTF-8 without normalization.
 *
 * @param password - the password, or the result of PBKDF2 with the given `salt` and `iterations`
 * @param options - `iterations` from 4,096, 8,192 by default; the `salt` is random by default
 */
export async function scramCredential(
  mechanism: ScramMechanism,
  password: string | { readonly saltedPassword: Uint8Array },
  { iterations = 8_192, salt = randomBytes(32) }: { iterations?: number; salt?: Uint8Array } = {},
): Promise<ScramCredential> {
  if (
    !Number.isInteger(iterations) ||
    iterations < scramIterations.fewest ||
    iterations > scramIterations.most
  )
    throw new RangeError(
      `iterations must be ${scramIterations.fewest} to ${scramIterations.most}, not ${iterations}`,
    )
  const salted =
    typeof password === 'string'
      ? await saltPassword(mechanism, password, { salt, iterations })
      : password.saltedPassword
  return {
    salt: new Uint8Array(salt),
    iterations,
    storedKey: digest(mechanism, keyed(mechanism, salted, 'Client Key')),
    serverKey: keyed(mechanism, salted, 'Server Key'),
  }
}

/** The hash of a mechanism. */
export function digest(mechanism: ScramMechanism, bytes: Uint8Array): Uint8Array {
  return new Uint8Array(createHash(scramHashes[mechanism]).update(bytes).digest())
}

/** The HMAC of a mechanism. */
export function keyed(mechanism: ScramMechanism, key: Uint8Array, text: string): Uint8Array {
  return new Uint8Array(createHmac(scramHashes[mechanism], key).update(text).digest())
}

/** The XOR of two arrays of equal length. */
export function combined(some: Uint8Array, others: Uint8Array): Uint8Array {
  return some.map((byte, index) => byte ^ (others[index] ?? 0))
}

/** Compares in constant time. */
export function isSame(some: Uint8Array, others: Uint8Array): boolean {
  return some.byteLength === others.byteLength && timingSafeEqual(some, others)
}
