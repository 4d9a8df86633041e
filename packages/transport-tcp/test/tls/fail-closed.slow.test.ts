import { createPrivateKey, X509Certificate } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { makeAuthority } from '@quorate/testkit/authority'
import { certificatePrincipals, type RequestHandler } from '@quorate/transport'
import t from 'tap'
import { tcp, type TlsCredentials, tlsFiles, type TlsOptions } from '../../src/index.ts'

const authority = await makeAuthority()
const server = await authority.issue({ name: 'server' })
const client = await authority.issue({ name: 'client' })
const other = (await makeAuthority('Other')).certificate
const unusableAuthorities = {
  empty: '',
  blank: '\n',
  'a path': '/etc/ssl/authority.crt',
  'a key': server.key,
  truncated: authority.certificate.slice(0, 200),
  'a truncated bundle': `${other}\n${authority.certificate.slice(0, 200)}`,
  'a bundle truncated in a header': `${other}\n-----BEG`,
  'a damaged bundle': `${other}\n${authority.certificate.replace(/\n.{8}/, '\n')}`,
}

const echoPrincipal: RequestHandler = async (_, { peer }) =>
  Buffer.from(String(peer.identity && certificatePrincipals()(peer.identity)))

async function principalAt(address: string, tls: TlsOptions = { credentials: client }) {
  await using connection = await tcp({ tls }).connect(address)
  return Buffer.from(await connection.request(new Uint8Array(1))).toString()
}

t.test('authorities that are not complete certificates are refused at startup', async (t) => {
  for (const [name, authorities] of Object.entries(unusableAuthorities))
    t.throws(() => tcp({ tls: { credentials: { ...server, authorities } } }), /authorities/, name)
  t.throws(() => tcp({ tls: { credentials: { ...server, certificate: '', key: '' } } }), /no PEM certificate/)
})

t.test('a bundle may have a BOM, comments and CRLF line endings', async (t) => {
  const authorities = `\uFEFF${other}\n\nOurs\n-----\n${authority.certificate}\n`.replaceAll('\n', '\r\n')
  await using listener = await tcp({ tls: { credentials: { ...server, authorities } } }).listen(
    '127.0.0.1:0',
    echoPrincipal,
  )
  t.equal(await principalAt(listener.address), 'User:CN=client,O=Example')
})

t.test('an unusable authorities file is named in a warning, and the previous one stays in use', async (t) => {
  const directory = t.testdir({ ...server })
  const files = Object.fromEntries(Object.keys(server).map((name) => [name, join(directory, name)]))
  const clock = manualClock()
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: ({ err }: { err?: Error }) => void warnings.push(String(err)) }
  await using listener = await tcp({ logger, tls: { credentials: tlsFiles(files, clock) } }).listen(
    '127.0.0.1:0',
    echoPrincipal,
  )
  for (const [name, text] of Object.entries(unusableAuthorities)) {
    writeFileSync(files['authorities']!, text)
    await clock.advance(1_000)
    t.equal(await principalAt(listener.address), 'User:CN=client,O=Example', name)
    t.match(warnings.splice(0), [files['authorities']])
  }
})

t.test('a source that drops its authorities does not fall back to the public ones', async (t) => {
  let credentials: TlsCredentials = server
  const transport = tcp({ tls: { credentials: () => credentials } })
  await using listener = await transport.listen('127.0.0.1:0', echoPrincipal)
  credentials = { certificate: server.certificate, key: server.key }
  t.equal(await principalAt(listener.address), 'User:CN=client,O=Example')
  await t.rejects(
    transport.listen('127.0.0.1:0', echoPrincipal).then((late) => late.close()),
    /authorities/,
  )
})

t.test('the error names an encrypted key, UTF-16, DER and an oversized file', async (t) => {
  for (const type of ['pkcs8', 'sec1'] as const) {
    const key = createPrivateKey(server.key).export({
      type,
      format: 'pem',
      cipher: 'aes-256-cbc',
      passphrase: 'secret',
    })
    t.throws(() => tcp({ tls: { credentials: { ...server, key } } }), /key is encrypted/)
    t.throws(
      () => tcp({ tls: { credentials: { ...server, key, passphrase: 'other' } } }),
      /passphrase is wrong/,
    )
    t.doesNotThrow(() => tcp({ tls: { credentials: { ...server, key, passphrase: 'secret' } } }))
  }
  const directory = t.testdir({
    wide: Buffer.from(`\uFEFF${other}`, 'utf16le'),
    binary: new X509Certificate(other).raw,
    large: other.padEnd(4 * 1024 * 1024 + 1, '\n'),
  })
  for (const [name, message] of Object.entries({ wide: /UTF-16/, binary: /DER/, large: /the limit/ }))
    t.throws(() => tlsFiles({ authorities: join(directory, name) }), message)
})

t.test('an IP address in serverName is verified instead of the dialled host', async (t) => {
  const named = { credentials: client, serverName: '127.0.0.2' }
  await using wrong = await tcp({ tls: { credentials: server } }).listen('127.0.0.1:0', echoPrincipal)
  await t.rejects(principalAt(wrong.address, named), { code: 'TRANSPORT_UNTRUSTED' })
  const credentials = await authority.issue({ name: 'server', addresses: ['127.0.0.2'] })
  await using right = await tcp({ tls: { credentials } }).listen('127.0.0.1:0', echoPrincipal)
  t.equal(await principalAt(right.address, named), 'User:CN=client,O=Example')
})

for (const [subject, principal] of [
  [{ CN: 'app', O: 'Example' }, 'User:O=Example,CN=app'],
  [{ O: 'Example', CN: 'app', E: 'app@example.org' }, 'User:emailAddress=app@example.org,CN=app,O=Example'],
  [{}, 'User:DNS:app.example'],
] as const) {
  t.test(`the subject ${JSON.stringify(subject)} works for a listener and a client`, async (t) => {
    const credentials = await authority.issue({ name: 'app', subject })
    await using listener = await tcp({ tls: { credentials } }).listen('127.0.0.1:0', echoPrincipal)
    t.equal(await principalAt(listener.address, { credentials }), principal)
  })
}
