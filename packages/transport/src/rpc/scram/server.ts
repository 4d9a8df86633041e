import { createHmac, randomBytes } from 'node:crypto'
import { isPlainObject, namesOf, onlyOptions } from '@quorate/base/internal'
import type { LoginMechanism, LoginStep } from '../authentication.ts'
import { combined, digest, isSame, keyed, type ScramCredential, type ScramMechanism } from './keys.ts'
import { readAttributes, readBase64, ScramError, toBase64, unescapeName } from './messages.ts'

/** Options of {@link scramMechanism}. */
export interface ScramServerOptions {
  readonly mechanism: ScramMechanism
  /** Looks up a user's stored credential; undefined for an unknown user. Throw a retriable RpcError while users are still loading. */
  readonly credentialOf: (user: string) => ScramCredential | undefined | Promise<ScramCredential | undefined>
  /**
   * The iteration count announced for unknown users. Use the count of real credentials; a different one reveals which users exist.
   * @default 8_192, as for `scramCredential`
   */
  readonly unknownUserIterations?: number
  /** Generates a unique nonce: printable characters without a comma. @default 24 random bytes in base64 */
  readonly makeNonce?: () => string
}

const optionNames = namesOf<ScramServerOptions>({
  mechanism: true,
  credentialOf: true,
  unknownUserIterations: true,
  makeNonce: true,
})

/** The server side of SCRAM (RFC 5802 and 7677). The principal is `User:` and the user name. @throws TypeError for an unknown option */
export function scramMechanism(options: ScramServerOptions): LoginMechanism {
  // An instance has fields of its own.
  if (isPlainObject(options)) onlyOptions('scramMechanism', options, optionNames)
  const {
    mechanism,
    credentialOf,
    unknownUserIterations = 8_192,
    makeNonce = () => randomBytes(24).toString('base64'),
  } = options
  const secret = randomBytes(32)
  /** A decoy for an unknown user: a stable salt, and keys that no password matches. */
  const invented = (user: string): ScramCredential => {
    const salt = new Uint8Array(createHmac('sha256', secret).update(user).digest())
    const key = keyed(mechanism, secret, `key of ${user}`)
    return { salt, iterations: unknownUserIterations, storedKey: key, serverKey: key }
  }

  return {
    name: mechanism,
    begin() {
      let challenge: Challenge | undefined
      return async (message) => {
        const text = Buffer.from(message).toString()
        if (challenge !== undefined) return { ...answer(mechanism, challenge, text) }
        const { header, bare, user, nonce } = readFirst(text)
        const known = await credentialOf(user)
        const credential = known ?? invented(user)
        const bothNonces = nonce + makeNonce()
        const reply = `r=${bothNonces},s=${toBase64(credential.salt)},i=${credential.iterations}`
        challenge = {
          user,
          isKnown: known !== undefined,
          credential,
          header,
          clientNonce: nonce,
          bothNonces,
          conversation: `${bare},${reply}`,
        }
        return { message: Buffer.from(reply) }
      }
    },
  }
}

/** The state of a login after its first message. */
interface Challenge {
  readonly user: string
  readonly isKnown: boolean
  readonly credential: ScramCredential
  readonly header: string
  readonly clientNonce: string
  readonly bothNonces: string
  readonly conversation: string
}

function readFirst(text: string): { header: string; bare: string; user: string; nonce: string } {
  // `y` means that the client supports channel binding and assumes that this server does not, which is correct.
  const [, header, actingFor, bare] = /^([ny],(?:a=([^,]*))?,)(.*)$/s.exec(text) ?? []
  if (header === undefined || bare === undefined)
    throw new ScramError('the first message is malformed or requires channel binding')
  const { n, r: nonce } = readAttributes(bare, ['n', 'r'])
  const user = unescapeName(n)
  if (actingFor !== undefined && unescapeName(actingFor) !== user)
    throw new ScramError('the authorization identity differs from the user name')
  return { header, bare, user, nonce }
}

function answer(mechanism: ScramMechanism, challenge: Challenge, text: string): LoginStep {
  const { user, isKnown, credential, header, clientNonce, bothNonces, conversation } = challenge
  // Extensions go between the nonce and the proof (RFC 5802, section 7).
  const proofAt = text.lastIndexOf(',p=')
  const { c, r } = readAttributes(text, ['c', 'r'])
  const { p } = readAttributes(text.slice(proofAt + 1), ['p'])
  const final = `${conversation},${text.slice(0, proofAt)}`
  if (Buffer.from(readBase64(c)).toString() !== header) throw new ScramError('the first message was changed')
  // Older versions of librdkafka repeat the client nonce. The proof still covers the server's nonce.
  if (r !== bothNonces && r !== clientNonce + bothNonces)
    throw new ScramError('the nonce does not match the challenge')
  const signature = keyed(mechanism, credential.storedKey, final)
  const proof = readBase64(p)
  const isProved =
    proof.byteLength === signature.byteLength &&
    isSame(digest(mechanism, combined(proof, signature)), credential.storedKey)
  // Both are always evaluated, so that the timing reveals nothing.
  if (!isProved || !isKnown) throw new ScramError(`wrong user or password: ${user}`)
  const verifier = toBase64(keyed(mechanism, credential.serverKey, final))
  return { message: Buffer.from(`v=${verifier}`), principal: `User:${user}` }
}
