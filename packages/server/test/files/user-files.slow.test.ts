import { existsSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import t from 'tap'
import { readReassignment } from '../../src/admin/reassignment-file.ts'
import { readPassword } from '../../src/cli/read-password.ts'
import { readAccess } from '../../src/client/cluster-access.ts'
import { loadConfig } from '../../src/config/load-config.ts'
import { formatDirectory } from '../../src/directory/format-directory.ts'
import { readTopicsFile } from '../../src/topics/topics-file.ts'
import { run, start } from '../cli/quorate.ts'
import { singleNode } from '../cli/single-node.ts'

const kinds = [
  {
    read: async (path: string) => (await loadConfig(path)).rack,
    text: singleNode(1, 'rack: zürich'),
    code: 'CONFIG_INVALID',
    mebibytes: 1,
  },
  {
    read: async (path: string) => (await readTopicsFile(path)).topics[0]?.name,
    text: 'apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata:\n  name: zürich\nspec: {}\n',
    code: 'TOPICS_FILE_INVALID',
    mebibytes: 64,
  },
  {
    read: async (path: string) => (await readReassignment(path))[0]?.topic,
    text: '{\n"partitions": [{"topic": "zürich", "partition": 0, "replicas": [1]}]\n}\n',
    code: 'REASSIGNMENT_FILE_INVALID',
    mebibytes: 16,
  },
  {
    read: (passwordFile: string) => readPassword({ passwordFile }, 'alice', {}),
    text: 'zürich\n',
    code: 'PASSWORD_MISSING',
    mebibytes: 1,
  },
]

for (const { read, text, code, mebibytes } of kinds) {
  t.test(`encodings, line ends and the size limit of the file behind ${code}`, async (t) => {
    const path = join(t.testdir(), 'file')
    const readBytes = (bytes: string | Buffer): Promise<unknown> => {
      writeFileSync(path, bytes)
      return read(path)
    }
    const utf16 = (): Buffer => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le')
    for (const bytes of [text, `\uFEFF${text}`, text.replaceAll('\n', '\r'), utf16(), utf16().swap16()])
      t.equal(await readBytes(bytes), 'zürich')
    await t.rejects(readBytes(Buffer.from(text, 'latin1')), { code, message: /file:\d+: .*not valid UTF-8/ })
    await t.rejects(readBytes(Buffer.from(text, 'utf16le')), { code, message: /UTF-16 without/ })
    truncateSync(path, mebibytes * 2 ** 20 + 1)
    await t.rejects(read(path), { code, message: `limit of ${mebibytes} MiB` })
    await t.rejects(read('/dev/zero'), { code, message: /limit/ }, 'a file without a size')
  })
}

t.test('a Latin-1 comment is harmless', async (t) => {
  const directory = t.testdir({ 'node.yaml': Buffer.from(singleNode(1, '# Zürich'), 'latin1') })
  t.equal((await loadConfig(join(directory, 'node.yaml'))).nodeId, 1)
})

t.test('no error quotes a password, whatever YAML takes it for', async (t) => {
  const path = join(t.testdir(), 'client.yaml')
  const values = [
    '*Hush',
    '&Hush',
    '!Hush',
    '!Hush x',
    '|Hush',
    '>Hush',
    '@Hush',
    '%Hush',
    '`Hush',
    '#Hush',
    '{Hush}',
    '[Hush',
    ']Hush',
    '"\\Hush"',
    '"a"Hush',
    'a: Hush',
    '- Hush',
    '{Hush, Hush}',
  ]
  const lines = [
    ...values.map((value) => `password: ${value}`),
    'password:Hush',
    'password=Hush: x',
    'tls: { keyPassword: a,Hush }',
  ]
  for (const line of lines) {
    writeFileSync(path, `username: alice\n${line}`)
    await t.rejects(
      readAccess(path, {}),
      { code: 'CONFIG_INVALID', message: /^(?!.*Hush|.*\\H).*client\.yaml:2: / },
      line,
    )
  }
  t.notMatch((await run(['random-uuid', '--add-scrm=password=Hush'])).stderr, 'Hush')
})

t.test('an empty tls key selects TLS, and a wrong SASL_MECHANISM is a config error', async (t) => {
  t.ok((await readAccess(join(t.testdir({ a: 'tls: {}' }), 'a'), {})).transport)
  await t.rejects(readAccess(undefined, { SASL_MECHANISM: 'PLAIN' }), { code: 'CONFIG_INVALID' })
})

t.test('format refuses likely mistakes and creates nothing', async (t) => {
  const directory = t.testdir()
  const config = join(directory, 'node.yaml')
  for (const [from, to, message] of [
    [': data', ': ${DATA_DIR}', /:3: .*write \$\{env:DATA_DIR\}/],
    [': data', ': $HOME/data', /:3: .*write \$\{env:HOME\}/],
    [': data', ': ~/data', /:3: .*starts with ~/],
    ['"127', '"1@127', /:5: .*without a node ID/],
    [':1"', ':99999"', /:5: .*port from 1 to 65535/],
    ['host: 127.0.0.1', 'host: "localhost:1"', /:4: .*only a host/],
  ] as const) {
    writeFileSync(
      config,
      singleNode(1).replace(from, () => to),
    )
    t.match(await run(['format', '--config', config, '--cluster-id', 'x']), { code: 1, stderr: message })
  }
  for (const name of ['${DATA_DIR}', '$HOME', '~', 'data']) t.notOk(existsSync(join(directory, name)))
})

t.test('a node that was formatted under a literal ~ still starts, with a warning', async (t) => {
  const directory = t.testdir({ 'node.yaml': singleNode(await freePort()).replace(': data', ': ~/data') })
  const config = join(directory, 'node.yaml')
  await formatDirectory({ directory: join(directory, '~/data'), clusterId: 'x', nodeId: 1 })
  t.equal((await run(['format', '--config', config, '--cluster-id', 'x', '--ignore-formatted'])).code, 0)
  const node = start(['start', '--config', config])
  t.teardown(() => node.kill())
  await node.printed('"msg":"ready"')
  t.match((await node.kill()).stdout, /"level":40.*node\.yaml:3: .*starts with ~/)
})
