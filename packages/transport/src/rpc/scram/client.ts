import { randomBytes } from 'node:crypto'
import type { LoginCredentials } from '../authentication.ts'
import {
  combined,
  digest,
  isSame,
  keyed,
  saltPassword,
  scramIterations,
  type ScramMechanism,
} from './keys.ts'
import { escapeName, readAttributes, readBase64, ScramError, toBase64 } from './messages.ts'

/** Options of {@link scramLogin}. */
export interface ScramLogin {
  readonly user: string
  readonly password: string
  /** @default 'SCRAM-SHA-512' */
  readonly mechanism?: ScramMechanism
  /** Generates a unique nonce: printable characters without a comma. @default 24 random bytes in base64 */
  readonly makeNonce?: () => string
}

const randomNonce = (): string => randomBytes(24).toString('base64')

/** No channel binding, and no authorization identity. */
const header = 'n,,'

/**
 * The client side of SCRAM (RFC 5802 and 7677), for the `credentials` option of `rpcClient`. The password is never sent, and
 * the server must prove that it holds the user's credential.
 */
export function scramLogin(login: ScramLogin): LoginCredentials {
  const { user, password, mechanism = 'SCRAM-SHA-512', makeNonce = randomNonce } = login
  /** Salting the password is expensive, and a server uses one salt per user, so cache it. */
  let salted: { readonly of: string; readonly password: Promise<Uint8Array> } | undefined
  const salting = (salt: string, iterations: number): Promise<Uint8Array> => {
    const of = `${iterations} ${salt}`
    if (salted?.of !== of)
      salted = { of, password: saltPassword(mechanism, password, { salt: readBase64(salt), iterations }) }
    return salted.password
  }

  return {
    mechanism,
    begin() {
      const nonce = makeNonce()
      const first = `n=${escapeName(user)},r=${nonce}`
      let serverSignature: Uint8Array | undefined
      return async (message) => {
        if (message === undefined) return Buffer.from(header + first)
        const text = Buffer.from(message).toString()
        if (serverSignature !== undefined) {
          if (isSame(readBase64(readAttributes(text, ['v']).v), serverSignature)) return undefined
          throw new ScramError('the server does not know the password')
        }
        const { r: bothNonces, s: salt, i } = readAttributes(text, ['r', 's', 'i'])
        const iterations = Number(i)
        if (!bothNonces.startsWith(nonce) || bothNonces.length === nonce.length)
          throw new ScramError('the server returned an invalid nonce')
        if (!(iterations >= scramIterations.fewest && iterations <= scramIterations.most))
          throw new ScramError(`${i} iterations are out of range`)
        const saltedPassword = await salting(salt, iterations)
        const final = `c=${toBase64(Buffer.from(header))},r=${bothNonces}`
        const conversation = `${first},${text},${final}`
        const clientKey = keyed(mechanism, saltedPassword, 'Client Key')
        const signature = keyed(mechanism, digest(mechanism, clientKey), conversation)
        serverSignature = keyed(mechanism, keyed(mechanism, saltedPassword, 'Server Key'), conversation)
        return Buffer.from(`${final},p=${toBase64(combined(clientKey, signature))}`)
      }
    },
  }
}
