// Virtual time.
// Own process: it changes the environment.
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto'
import { PassThrough } from 'node:stream'
import { controller } from '@quorate/controller'
import { openStopped } from '@quorate/store'
import t from 'tap'
import { readPassword } from '../../src/cli/read-password.ts'
import {
  listUsers,
  removePassword,
  setPassword,
  userChangeOutput,
  usersOutput,
  usersTable,
} from '../../src/admin/users.ts'
import { askSecret } from '../../src/cli/ask-secret.ts'
import { openCluster } from './cluster.ts'

const alice = { name: 'alice', password: 'pencil', mechanism: 'SCRAM-SHA-256', iterations: 4_096 } as const

t.test('a password can be proved once it is set, and no more when it is removed', async (t) => {
  const path = t.testdir()
  {
    await using cluster = await openCluster({ path })
    userChangeOutput.parse(await setPassword(cluster, alice))
    await setPassword(cluster, { ...alice, mechanism: 'SCRAM-SHA-512', iterations: 8_192 })
    const users = usersOutput.parse(await listUsers(cluster))
    t.same(users, [
      {
        name: 'alice',
        credentials: [
          { mechanism: 'SCRAM-SHA-256', iterations: 4_096 },
          { mechanism: 'SCRAM-SHA-512', iterations: 8_192 },
        ],
      },
    ])
    t.match(usersTable(users), /alice +SCRAM-SHA-512 +8192/)
    await removePassword(cluster, 'alice', 'SCRAM-SHA-512')
    t.match(await removePassword(cluster, 'alice', 'SCRAM-SHA-512'), { error: 'RESOURCE_NOT_FOUND' })
    t.match(await setPassword(cluster, { ...alice, iterations: 1 }), { error: 'UNACCEPTABLE_CREDENTIAL' })
  }
  await using stopped = await openStopped(controller, { path })
  const { image } = await stopped.image()
  const { salt, storedKey } = image.credentials.get(['alice', 1])!
  const salted = pbkdf2Sync('pencil', salt, 4_096, 32, 'sha256')
  const clientKey = createHmac('sha256', salted).update('Client Key').digest()
  t.same(Buffer.from(storedKey), createHash('sha256').update(clientKey).digest(), 'as RFC 5802 has it')
})

t.test('a password comes from a file, a variable or a person, and never from an argument', async (t) => {
  const path = t.testdir({ secret: 'pencil\nand more\n', empty: '\n' })
  t.equal(await readPassword({ passwordFile: `${path}/secret` }, 'alice', {}), 'pencil')
  process.env['TEST_PASSWORD'] = 'eraser'
  t.equal(await readPassword({ passwordVariable: 'TEST_PASSWORD' }, 'alice', {}), 'eraser')
  delete process.env['TEST_PASSWORD']
  const typed = (...answers: string[]) => ({ askSecret: () => Promise.resolve(answers.shift()!) })
  t.equal(await readPassword({}, 'alice', typed('ruler', 'ruler')), 'ruler')
  for (const [options, terminal] of [
    [{}, {}],
    [{}, typed('ruler', 'rule')],
    [{}, typed('', '')],
    [{ passwordFile: `${path}/empty` }, {}],
    [{ passwordFile: `${path}/nowhere` }, {}],
    [{ passwordVariable: 'TEST_PASSWORD' }, {}],
  ] as const)
    await t.rejects(readPassword(options, 'alice', terminal), { code: 'PASSWORD_MISSING' })
})

t.test('what is typed for a secret is not shown', async (t) => {
  const [input, output] = [new PassThrough(), new PassThrough()]
  const asked = askSecret('Password: ', { input, output })
  input.write('pencil\n')
  t.equal(await asked, 'pencil')
  t.equal(String(output.read(output.readableLength)), 'Password: \n')
  const ended = askSecret('Password: ', { input, output })
  input.end()
  t.equal(await ended, '')
})
