import { setTimeout as delay } from 'node:timers/promises'
import { type ScramCredential, scramCredential } from '@quorate/transport'
import type { Logger } from 'pino'
import { z } from 'zod'
import { readSecret } from './settings.ts'

export const mechanism = 'SCRAM-SHA-512'

/** The operations of each role. The store defines `describe`, `alter` and `clusterAction`, which a backup needs. */
export const roles = {
  monitor: ['describe'],
  support: ['describe', 'read'],
  admin: ['describe', 'read', 'write', 'alter', 'clusterAction'],
}

const usersFile = z.record(
  z.string(),
  z.object({ password: z.string().min(12), role: z.enum(['monitor', 'support', 'admin']) }),
)

interface User {
  readonly credential: ScramCredential
  readonly rights: readonly string[]
}

/** Finds a principal in users.json, which it rereads every second. While the file is invalid, the previous users stay. */
export async function watchUsers(logger: Logger): Promise<(principal: string) => User | undefined> {
  let text = readSecret('users.json')
  let users = await usersIn(text)
  const reload = async (): Promise<void> => {
    const latest = readSecret('users.json')
    if (latest === text) return
    text = latest
    users = await usersIn(text)
    logger.info('the new users.json is in use')
  }
  void (async () => {
    for (;;) {
      await delay(1_000)
      // The message of a syntax error can quote a password.
      await reload().catch(({ name }: Error) => logger.error(`cannot reload users.json: ${name}`))
    }
  })()
  return (principal) => users.get(principal)
}

async function usersIn(text: string): Promise<Map<string, User>> {
  const users = new Map<string, User>()
  for (const [name, { password, role }] of Object.entries(usersFile.parse(JSON.parse(text))))
    users.set(`User:${name}`, { credential: await scramCredential(mechanism, password), rights: roles[role] })
  return users
}
