import { pbkdf2, randomBytes } from 'node:crypto'
import { promisify } from 'node:util'
import { ScramMechanism } from '@quorate/controller'
import { z } from 'zod'
import { renderTable } from '../render/table.ts'
import { pages } from '../client/pages.ts'
import type { Controllers } from './controllers.ts'
import { refusalFields, refusalOf } from './outcome.ts'

const derive = promisify(pbkdf2)

/** How passwords are proved (RFC 5802, RFC 7677), by Kafka's names. */
export const mechanisms = {
  'SCRAM-SHA-256': { number: ScramMechanism.sha256, digest: 'sha256', bytes: 32 },
  'SCRAM-SHA-512': { number: ScramMechanism.sha512, digest: 'sha512', bytes: 64 },
} as const
/** The name of a way to prove a password. */
export type Mechanism = keyof typeof mechanisms

const mechanism = z.enum(Object.keys(mechanisms) as Mechanism[])

/** What `users list --json` prints. */
export const usersOutput = z.array(
  z.strictObject({
    name: z.string(),
    credentials: z.array(z.strictObject({ mechanism, iterations: z.int() })),
  }),
)

/** What `users set` and `users remove` print with `--json`. */
export const userChangeOutput = z.strictObject({ name: z.string(), mechanism, ...refusalFields })

/** The users that have SCRAM credentials, and their mechanisms, without secrets. */
export async function listUsers({ read }: Controllers): Promise<z.output<typeof usersOutput>> {
  const users = new Map<string, { mechanism: Mechanism; iterations: number }[]>()
  for await (const { credentials } of pages((input) => read.listCredentials(input), {})) {
    for (const { name, mechanism: number, iterations } of credentials) {
      const known = users.get(name) ?? []
      users.set(name, [...known, { mechanism: mechanismOf(number), iterations }])
    }
  }
  return Array.from(users, ([name, credentials]) => ({ name, credentials }))
}

/** A password that a user is to have. */
export interface NewPassword {
  readonly name: string
  readonly password: string
  readonly mechanism: Mechanism
  /** How often it is hashed: 4,096 to 16,384. */
  readonly iterations: number
}

/** Gives a user a password, in the place of the one it has. The password itself stays here: controllers get what follows from it. */
export async function setPassword(
  { execute }: Controllers,
  { name, password, mechanism, iterations }: NewPassword,
): Promise<z.output<typeof userChangeOutput>> {
  const { number, digest, bytes } = mechanisms[mechanism]
  const salt = new Uint8Array(randomBytes(32))
  const saltedPassword = new Uint8Array(await derive(password, salt, iterations, bytes, digest))
  const upsertion = { name, mechanism: number, iterations, salt, saltedPassword }
  const [outcome] = await execute.alterUserScramCredentials({ upsertions: [upsertion] })
  return { name, mechanism, ...refusalOf(`user ${name}`, outcome ?? {}) }
}

/** Takes a user's password for one mechanism away. */
export async function removePassword(
  { execute }: Controllers,
  name: string,
  mechanism: Mechanism,
): Promise<z.output<typeof userChangeOutput>> {
  const deletion = { name, mechanism: mechanisms[mechanism].number }
  const [outcome] = await execute.alterUserScramCredentials({ deletions: [deletion] })
  return { name, mechanism, ...refusalOf(`user ${name}`, outcome ?? {}) }
}

/** One line a credential. */
export function usersTable(users: z.output<typeof usersOutput>): string {
  const rows = users.flatMap(({ name, credentials }) =>
    credentials.map((credential) => [name, credential.mechanism, credential.iterations]),
  )
  return renderTable(
    [{ title: 'user' }, { title: 'mechanism' }, { title: 'iterations', align: 'right' }],
    rows,
  )
}

function mechanismOf(number: number): Mechanism {
  return number === ScramMechanism.sha256 ? 'SCRAM-SHA-256' : 'SCRAM-SHA-512'
}
