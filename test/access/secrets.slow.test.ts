// Virtual time.
// Own process: it changes the environment.
import { writeFileSync } from 'node:fs'
import { inspect } from 'node:util'
import { s3Bucket } from '@quorate/archive-s3'
import { freePort } from '@quorate/base/testing'
import { openMonitor } from '@quorate/monitor'
import { connectStore, directoryBucket, openStore } from '@quorate/store'
import { etcd } from '@quorate/store-etcd'
import { postgresql } from '@quorate/store-postgresql'
import { makeAuthority } from '@quorate/testkit/authority'
import { rpcClient, scramCredential, scramLogin, serveRpc } from '@quorate/transport'
import { tcp, tlsFiles } from '@quorate/transport-tcp'
import t from 'tap'
import { startKafka } from '../../packages/server/src/embedded/index.ts'
import { describeFailure } from '../../packages/server/src/cli/failure.ts'
import { run } from '../../packages/server/test/cli/quorate.ts'
import { singleNode } from '../../packages/server/test/cli/single-node.ts'
import type { Any } from '../../packages/store/src/schema/definition/any.ts'

const issued = await (await makeAuthority()).issue({ name: 'node' })
const directory = t.testdir({ 'node.crt': issued.certificate, 'node.key': issued.key })
const port = await freePort()
const address = `127.0.0.1:${port}`
const pin = 987_654_321
const url = `postgres://al:${pin}@${address}/db`
const encoded = Buffer.from(issued.key).toString('base64')
const texts = [`al:${pin}`, url, issued.key, encoded]
const traces = [String(pin), issued.key.split('\n')[1]!.slice(0, 10), encoded.slice(0, 30), '39 38 37 36']
const leaks = (text: string): boolean => traces.some((trace) => text.includes(trace))

/** Each call fails before it connects. */
const uses: ((secret: Any) => unknown)[] = [
  ...['key', 'certificate', 'authorities', 'passphrase', 'password'].flatMap((name) => [
    (secret: Any) => tlsFiles({ [name]: secret }),
    (secret: Any) => tcp({ tls: { credentials: { ...issued, [name]: secret } } }),
    (secret: Any) =>
      openMonitor({ port: 0, tls: { credentials: { ...issued, [name]: secret } } }).then((monitor) =>
        monitor.close(),
      ),
  ]),
  (tls) => tcp({ tls }),
  (secret) => tcp({ secret }),
  (credentials) => tcp({ tls: { credentials } }),
  (tls) => openMonitor({ port: 0, tls }),
  (pool) => postgresql({ pool, name: pool }),
  (user) => etcd({ endpoints: [], name: 'a', user, tls: user }),
  (password) => etcd({ endpoints: [], name: 'a', user: { name: 'a', password } }),
  (endpoints) => etcd({ endpoints, name: 'a' }),
  (credentials) => s3Bucket({ url: `http://${address}/a`, credentials }),
  (secret) =>
    s3Bucket({
      url: secret,
      credentials: { accessKeyId: secret, secretAccessKey: secret, sessionToken: secret },
    }),
  (credentials) => rpcClient({ credentials } as Any),
  (authentication) => serveRpc({ authentication } as Any),
  (credentials) => connectStore({}, { peers: [address], credentials }),
  (secret) => openStore({}, { peers: {}, credentials: secret, authentication: secret, transport: secret }),
  (log) => openStore({}, { log }),
  (key) => openStore({}, { path: '', archive: { bucket: directoryBucket(directory), key } }),
  (users) => startKafka({ users, tls: users, brokers: -1 }),
  (password) => scramCredential('SCRAM-SHA-256', password),
]
const failureOf = (use: () => unknown): Promise<string> =>
  Promise.resolve()
    .then(use)
    .then(
      () => '',
      (error: unknown) => inspect(error, { depth: 9 }),
    )

t.test('no error quotes a secret from an option', async (t) => {
  for (const use of uses) {
    const failures = []
    for (const secret of [...texts, Buffer.from(String(pin)), new URL(url)])
      failures.push(await failureOf(() => use(secret)))
    t.same(failures.filter(leaks), [], String(use))
  }
})

t.test('nor a password that is a number, or part of an address', async (t) => {
  const password: Any = pin
  await using client = connectStore({}, { peers: [url] })
  const login = scramLogin({ user: 'al', password, makeNonce: () => 'a' }).begin()
  for (const use of [
    () => login(Buffer.from('r=ab,s=AAAA,i=4096')),
    () => scramCredential('SCRAM-SHA-256', password),
    () => etcd({ endpoints: [], name: 'a', user: { name: 'a', password } }),
    () => tcp({ tls: { credentials: { ...issued, passphrase: password } } }),
    () => openMonitor({ port: 0, tls: { credentials: { ...issued, passphrase: password } } }),
    () => startKafka({ users: { al: password } }),
    () => tcp().connect(url),
    () => client.view(),
    () => client.members.list(),
  ]) {
    const failure = await failureOf(use)
    t.ok(failure !== '' && !leaks(failure), String(use), { failure })
  }
  t.throws(() => tlsFiles({ key: 'missing.key' }), { code: 'ENOENT', message: /missing\.key/ })
})

t.test('no command prints a secret from a variable, a flag or a file', async (t) => {
  const printed: string[] = []
  const attempt = async (args: string[], variables: Record<string, string> = {}) => {
    Object.assign(process.env, { BOOTSTRAP: address }, variables)
    const { stdout, stderr } = await run(args)
    for (const name of Object.keys(variables)) delete process.env[name]
    printed.push(stdout + stderr)
  }
  const file = `${directory}/config.yaml`
  for (const secret of texts) {
    for (const name of [
      'QUORATE_SECRET',
      'TLS_KEY',
      'TLS_CERTIFICATE',
      'TLS_AUTHORITIES',
      'TLS_KEY_PASSWORD',
      'SASL_PASSWORD',
      'SASL_MECHANISM',
    ])
      await attempt(['users', 'list'], { SASL_USERNAME: 'al', SASL_PASSWORD: 'a', [name]: secret })
    for (const name of ['ARCHIVE_KEY', 'AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN'])
      await attempt(['store', 'archive', '--archive', url], {
        AWS_ACCESS_KEY_ID: 'a',
        AWS_SECRET_ACCESS_KEY: 'a',
        [name]: secret,
      })
    for (const flag of ['--password-file=', '--password-variable=', '--password=', ''])
      await attempt(['users', 'set', 'al', flag + secret])
    const value = JSON.stringify(secret)
    for (const line of [
      `tls: ${value}`,
      `tls: { key: ${value} }`,
      `password: [${value}]`,
      `password: ${value}x`,
      `saslMechanism: ${value}`,
    ]) {
      writeFileSync(file, line)
      await attempt(['users', 'list', '--command-config', file])
    }
    writeFileSync(
      file,
      singleNode(port, `tls: { certificate: node.crt, authorities: node.crt, key: ${value} }`),
    )
    await attempt(['format', '--config', file, '--cluster-id', 'a', `--add-scram=${secret}`])
    await attempt(['format', '--config', file, '--cluster-id', 'a'])
    await attempt(['start', '--config', file])
  }
  for (const BOOTSTRAP of [url, `al:${pin}@${address}`, `al:${pin}@127.0.0.1`])
    await attempt(['users', 'list'], { BOOTSTRAP })
  await attempt(['users', 'list'], { COMMAND_CONFIG: `username: al\npassword: ${pin}` })
  t.same(printed.filter(leaks), [])
  t.match(printed.join(), /ARCHIVE_KEY is not/)
})

t.test('the error of a command keeps text that only resembles a login', async (t) => {
  for (const text of [
    '{"id":1,"mail":"ann@example.com"}',
    'customer:ann@example.com',
    'Node:emailAddress=ann@example.com',
    '1@one:9093,2@two:9093',
    'http://host:9000/backups/shop@2',
    'file:///app/node_modules/@shop/store.js',
  ])
    t.match(Object.values(describeFailure(new Error(`cannot use ${text}`))).join(), text)
})
