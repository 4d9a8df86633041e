import { createHash, createHmac } from 'node:crypto'
import { command, refuse, type Row } from '@quorate/store/core'
import { z } from 'zod'
import { features } from '../../state/features.ts'
import { type Failure, failure } from '../../failure.ts'
import { credentials, ScramMechanism } from '../../state/credentials.ts'

const deletion = z.object({ name: z.string(), mechanism: z.int() })
const upsertion = z.object({
  name: z.string(),
  mechanism: z.int(),
  iterations: z.int(),
  salt: z.instanceof(Uint8Array),
  /** The password, hashed with the salt for `iterations` rounds. */
  saltedPassword: z.instanceof(Uint8Array),
})
type Upsertion = z.output<typeof upsertion>

/** Users that one request may name: each costs microseconds of hashing. */
const mostUsers = 1_000
const fewestIterations = 4_096
const mostIterations = 16_384
const mostBytes = 1_024
/** The first metadata.version with SCRAM credentials. */
const knownSince = 11

/**
 * Adds, replaces and deletes SCRAM credentials. The result has each user's name and any failure. A user that is named twice is
 * not changed. Only keys derived from the password are stored.
 */
export const alterUserScramCredentials = command(
  { credentials, features },
  { deletions: z.array(deletion).default([]), upsertions: z.array(upsertion).default([]) },
  (tx, { deletions, upsertions }) => {
    if (deletions.length + upsertions.length > mostUsers)
      return refuse('POLICY_VIOLATION', { message: `a request may name at most ${mostUsers} users` })
    const tooEarly =
      (tx.features.get('metadata.version')?.featureLevel ?? 0) < knownSince
        ? failure('UNSUPPORTED_VERSION', `SCRAM credentials require metadata.version ${knownSince} or higher`)
        : undefined
    const users = new Map<string, Failure | (() => void)>()
    const plan = (name: string, wrong: Failure | undefined, write: () => void): void => {
      const known = users.get(name)
      if (known === undefined) users.set(name, tooEarly ?? wrong ?? write)
      else if (typeof known === 'function')
        users.set(name, failure('DUPLICATE_RESOURCE', 'the user is named more than once'))
    }
    for (const { name, mechanism } of deletions) {
      const isThere = tx.credentials.get([name, mechanism]) !== undefined
      const wrong = isThere ? undefined : failure('RESOURCE_NOT_FOUND', 'the user has no such credential')
      plan(name, userFault(name, mechanism) ?? wrong, () => tx.credentials.delete([name, mechanism]))
    }
    for (const one of upsertions) plan(one.name, upsertionFault(one), () => tx.credentials.set(rowOf(one)))
    return Array.from(users, ([user, plan]) => {
      if (typeof plan !== 'function') return { user, ...plan }
      plan()
      return { user }
    })
  },
)

function userFault(name: string, mechanism: number): Failure | undefined {
  if (name === '') return failure('UNACCEPTABLE_CREDENTIAL', 'the user name must not be empty')
  return Object.values<number>(ScramMechanism).includes(mechanism)
    ? undefined
    : failure('UNSUPPORTED_SASL_MECHANISM', `unknown SCRAM mechanism ${mechanism}`)
}

function upsertionFault({
  name,
  mechanism,
  iterations,
  salt,
  saltedPassword,
}: Upsertion): Failure | undefined {
  const wrong = userFault(name, mechanism)
  if (wrong !== undefined) return wrong
  if (iterations < fewestIterations || iterations > mostIterations)
    return failure('UNACCEPTABLE_CREDENTIAL', `iterations must be ${fewestIterations} to ${mostIterations}`)
  return saltedPassword.length === 0 || saltedPassword.length > mostBytes || salt.length > mostBytes
    ? failure('UNACCEPTABLE_CREDENTIAL', `salt and salted password must have at most ${mostBytes} bytes`)
    : undefined
}

/** Derives the keys with which a server verifies a password and authenticates itself. */
function rowOf({ saltedPassword, ...rest }: Upsertion): Row<typeof credentials.fields> {
  const hash = rest.mechanism === ScramMechanism.sha256 ? 'sha256' : 'sha512'
  const keyed = (text: string) => new Uint8Array(createHmac(hash, saltedPassword).update(text).digest())
  return {
    ...rest,
    storedKey: new Uint8Array(createHash(hash).update(keyed('Client Key')).digest()),
    serverKey: keyed('Server Key'),
  }
}
