import type { LoginMechanism } from '../authentication.ts'
import { DerivationQueue } from './derivation-queue.ts'
import { isSame, type ScramCredential, scramCredential, type ScramMechanism } from './keys.ts'

/** A stored SCRAM credential, with the mechanism that derived it. */
interface StoredPassword extends ScramCredential {
  readonly mechanism: ScramMechanism
}

/** Options of {@link plainMechanism}. */
export interface PlainServerOptions {
  /** Looks up a user's SCRAM credential; undefined for an unknown user. Throw a retriable RpcError while users are still loading. */
  readonly credentialOf: (user: string) => StoredPassword | undefined | Promise<StoredPassword | undefined>
}

/** Checked in place of an unknown user's credential, so that the response time does not reveal which users exist. */
const decoy: StoredPassword = {
  mechanism: 'SCRAM-SHA-512',
  iterations: 8_192,
  salt: new Uint8Array(32),
  storedKey: new Uint8Array(64),
  serverKey: new Uint8Array(64),
}

/** One for the process, like the thread pool that it protects. */
const derivations = new DerivationQueue()

/**
 * The server side of SASL PLAIN (RFC 4616). It verifies the password against a SCRAM credential, so no password is stored. The
 * principal is `User:` and the user name. The client sends its password in clear text: use TLS. A process verifies one
 * password at a time, and a login fails with the retriable RPC_OVERLOADED while 1,000 others of its host are waiting.
 */
export function plainMechanism({ credentialOf }: PlainServerOptions): LoginMechanism {
  return {
    name: 'PLAIN',
    begin: (client) => async (message) => {
      const [actingFor, user, password, ...rest] = Buffer.from(message).toString().split('\0')
      if (!user || !password || rest.length > 0) throw new Error('the PLAIN message is malformed')
      if (actingFor !== '' && actingFor !== user)
        throw new Error('the authorization identity differs from the user name')
      const known = await credentialOf(user)
      const { mechanism, salt, iterations, storedKey } = known ?? decoy
      const host = client?.remoteAddress.replace(/:\d+$/, '') ?? ''
      const derived = await derivations.run(host, () =>
        scramCredential(mechanism, password, { salt, iterations }),
      )
      if (!isSame(derived.storedKey, storedKey) || known === undefined)
        throw new Error(`wrong user or password: ${user}`)
      return { message: new Uint8Array(0), principal: `User:${user}` }
    },
  }
}
