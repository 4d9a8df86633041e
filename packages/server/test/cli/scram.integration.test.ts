import { createPrivateKey, pbkdf2Sync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { readScramOption } from '../../src/cli/scram-option.ts'
import { run, start } from './quorate.ts'
import { singleNode } from './single-node.ts'

t.test('users log in with a password, the first from format, and may do what they are allowed', async (t) => {
  const authority = await makeAuthority()
  const node = await authority.issue({ name: 'node-1' })
  const port = await freePort()
  const directory = t.testdir({
    'node.yaml': singleNode(
      port,
      'tls: { certificate: node.crt, key: node.key, keyPassword: 0451, authorities: authority.crt }',
      'saslMechanisms: [SCRAM-SHA-512]',
      'authorizer: StandardAuthorizer',
      "superUsers: ['User:CN=node-1,O=Example', 'User:admin']",
    ),
    'admin.yaml': 'tls: { authorities: authority.crt }\nusername: admin\npassword: "rabbit, hole"\n',
    'alice.yaml': 'tls: { authorities: authority.crt }\nusername: alice\npassword: wonderland\n',
    'stranger.yaml': 'tls: { authorities: authority.crt }\n',
    'alice.txt': '\uFEFFwonderland\r\n',
  })
  const key = createPrivateKey(node.key).export({
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase: '0451',
  })
  const files = { 'node.crt': node.certificate, 'node.key': key, 'authority.crt': authority.certificate }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text)
  const config = join(directory, 'node.yaml')
  const user = 'SCRAM-SHA-512=[name=admin,password="rabbit, hole"]'
  const formatted = await run(['format', '--config', config, '--cluster-id', 'x', '--add-scram', user])
  t.equal(formatted.code, 0, formatted.stderr)
  const running = start(['start', '--config', config])
  t.teardown(() => running.kill())
  await running.printed('"msg":"ready"')

  const as = (who: string, ...args: readonly string[]) =>
    run([...args, '--bootstrap', `127.0.0.1:${port}`, '--command-config', join(directory, `${who}.yaml`)])
  for (const command of ['topics list', 'topics create orders', 'quorum transfer', 'watch', 'shell ls']) {
    t.match(
      (await as('alice', ...command.split(' '))).stderr,
      /^error RPC_LOGIN_FAILED: .*username, password/,
      command,
    )
    t.match((await as('stranger', ...command.split(' '))).stderr, /^error RPC_NOT_AUTHENTICATED: /, command)
  }
  const set = await as('admin', 'users', 'set', 'alice', '--password-file', join(directory, 'alice.txt'))
  t.equal(set.code, 0, set.stderr)
  t.match((await as('alice', 'describe')).stderr, /STORE_NOT_AUTHORIZED.*describe on a cluster/)
  const allowed = ['--allow-principal', 'User:alice', '--operation', 'describe', '--cluster']
  t.equal((await as('admin', 'acls', 'add', ...allowed)).code, 0)
  t.match(await as('alice', 'describe'), { code: 0 })
  t.match((await as('alice', 'topics', 'create', 'orders')).stderr, /STORE_NOT_AUTHORIZED.*create on a topic/)
  for (const command of ['watch', 'shell ls'])
    t.match((await as('alice', ...command.split(' '))).stderr, /STORE_NOT_AUTHORIZED.*clusterAction/, command)
  t.match(await as('admin', 'shell', 'ls', '/users'), { code: 0, stdout: 'admin\nalice\n' })
  const { stdout } = await running.kill()
  t.notMatch(stdout, /wonderland|rabbit/)
})

t.test('a user for format is read as Kafka takes it, and what is wrong is not repeated', async (t) => {
  t.match(await readScramOption('SCRAM-SHA-256=[name=alice,password=a=b,iterations=8192]'), {
    name: 'alice',
    mechanism: 1,
    iterations: 8_192,
  })
  const salted = pbkdf2Sync('secret', 'salt', 4_096, 32, 'sha256').toString('base64')
  t.same(
    await readScramOption(
      `SCRAM-SHA-256=[name=alice,salt="c2FsdA==",saltedpassword="${salted}",iterations=4096]`,
    ),
    await readScramOption('SCRAM-SHA-256=[name=alice,salt=c2FsdA==,password=secret]'),
  )
  for (const wrong of [
    'SCRAM-SHA-256=[name=alice,password=ab,secret1]',
    'SCRAM-SHA-256=[password=ab,secret1,name=alice]',
    'SCRAM-SHA-256=[name=alice,password=secret1,]',
    'SCRAM-SHA-256=[name=alice,password="secret1]',
    'SCRAM-SHA-256=[name=alice,password=secret1,password=secret2]',
    'SCRAM-SHA-256=[name=alice,salt=c2FsdA==,saltedpassword=c2FsdA==]',
    'SCRAM-SHA-1=[name=alice,password=secret]',
    'SCRAM-SHA-256=[name=alice]',
    'SCRAM-SHA-256=[name=alice,password=secret,iterations=1]',
    'SCRAM-SHA-256=[name=alice,password=secret,more=secret]',
  ]) {
    const error = await readScramOption(wrong).then(
      () => t.fail(wrong),
      (thrown: Error) => thrown,
    )
    t.match(error, { code: 'USAGE' })
    t.notMatch(String(error), /secret\d|alice,password=secret,/)
  }
})
