import { stat } from 'node:fs/promises'
import t from 'tap'
import { plainMechanism, scramCredential } from '../../../src/index.ts'

const mechanism = 'SCRAM-SHA-256'
const alice = { mechanism, ...(await scramCredential(mechanism, 'sécret', { iterations: 4_096 })) } as const
const plain = plainMechanism({ credentialOf: (user) => (user === 'alice' ? alice : undefined) })
const logIn = (message: string) => plain.begin()(Buffer.from(message))

t.test('PLAIN verifies a password against a SCRAM credential', async (t) => {
  t.equal((await logIn('\0alice\0sécret')).principal, 'User:alice')
  t.equal((await logIn('alice\0alice\0sécret')).principal, 'User:alice')
})

t.test('PLAIN rejects wrong passwords, unknown users, impersonation and malformed messages', async (t) => {
  await t.rejects(logIn('\0alice\0secret'), /wrong user or password/)
  await t.rejects(logIn('\0bob\0sécret'), /wrong user or password/)
  await t.rejects(logIn('admin\0alice\0sécret'), /authorization identity/)
  for (const message of ['', 'alice', '\0alice\0', '\0\0sécret', '\0alice\0sécret\0'])
    await t.rejects(logIn(message), /malformed/)
})

t.test('waiting logins delay neither the disk nor the logins of another host', async (t) => {
  let failed = 0
  const guess = () => plain.begin({ remoteAddress: '10.0.0.1:1' })(Buffer.from('\0alice\0guess'))
  const guesses = Array.from({ length: 200 }, () => guess().catch(() => failed++))
  await stat(import.meta.filename)
  await stat(import.meta.filename)
  await plain.begin({ remoteAddress: '10.0.0.2:1' })(Buffer.from('\0alice\0sécret'))
  t.ok(failed < 100, `${failed} logins came first`)
  await Promise.all(guesses)
})
