import { once } from 'node:events'
import { renameSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { makeAuthority } from '@quorate/testkit/authority'
import type { Listener, RequestHandler } from '@quorate/transport'
import t from 'tap'
import { tcp, type TlsCredentials, tlsFiles, type TlsOptions } from '../../src/index.ts'

const authority = await makeAuthority()
const stranger = await makeAuthority('Somebody else')
const server = await authority.issue({ name: 'server' })
const client = await authority.issue({ name: 'client' })
const anyClient = { requireClientCertificate: false } as const

const echo: RequestHandler = async (frame) => frame

async function listen(
  t: { teardown(fn: () => unknown): void },
  tls: TlsOptions,
  handler = echo,
): Promise<Listener> {
  const listener = await tcp({ tls }).listen('127.0.0.1:0', handler)
  t.teardown(() => listener.close())
  return listener
}

t.test('a handler receives the names in the certificate of the client', async (t) => {
  const listener = await listen(t, { credentials: server }, async (_, { peer }) =>
    Buffer.from(JSON.stringify(peer.identity)),
  )
  await using connection = await tcp({ tls: { credentials: client } }).connect(listener.address)
  const identity = JSON.parse(Buffer.from(await connection.request(new Uint8Array(1))).toString())
  t.same(identity, {
    subject: 'CN=client,O=Example',
    alternativeNames: ['DNS:client.example', 'IP:127.0.0.1'],
  })
  t.equal(connection.identity?.subject, 'CN=server,O=Example')
})

t.test('an optional client certificate identifies the client only if it is valid', async (t) => {
  const listener = await listen(t, { credentials: server, ...anyClient }, async (_, { peer }) =>
    Buffer.from(peer.identity?.subject ?? 'nobody'),
  )
  const { authorities } = client
  const foreign = { ...(await stranger.issue({ name: 'client' })), authorities }
  const expired = await authority.issue({ name: 'client', until: new Date(Date.now() - 1_000) })
  const known = async (credentials: TlsCredentials): Promise<string> => {
    await using connection = await tcp({ tls: { credentials } }).connect(listener.address)
    return Buffer.from(await connection.request(new Uint8Array(1))).toString()
  }
  t.equal(await known(client), 'CN=client,O=Example')
  for (const credentials of [{ authorities }, foreign, expired]) t.equal(await known(credentials), 'nobody')
})

t.test('a listener whose certificate is not good is TRANSPORT_UNTRUSTED', async (t) => {
  const bad: Readonly<Record<string, TlsCredentials>> = {
    'of another authority': await stranger.issue({ name: 'server' }),
    expired: await authority.issue({ name: 'server', until: new Date(Date.now() - 1_000) }),
    'not valid yet': await authority.issue({ name: 'server', from: new Date(Date.now() + 60_000) }),
    'for another address': await authority.issue({ name: 'server', addresses: ['192.0.2.1'] }),
  }
  for (const [why, credentials] of Object.entries(bad)) {
    const listener = await listen(t, { credentials, ...anyClient })
    const connecting = tcp({ tls: { credentials: client } }).connect(listener.address)
    await t.rejects(connecting, { code: 'TRANSPORT_UNTRUSTED' }, why)
  }
})

t.test('a client without a certificate, or with one of another authority, does not get in', async (t) => {
  let calls = 0
  const listener = await listen(t, { credentials: server }, async (frame) => {
    calls++
    return frame
  })
  const { authorities } = client
  const foreign = { ...(await stranger.issue({ name: 'client' })), authorities }
  for (const credentials of [{ authorities }, foreign]) {
    await t.rejects(tcp({ tls: { credentials } }).connect(listener.address), {
      code: /TRANSPORT_(UNTRUSTED|UNREACHABLE)/,
    })
  }
  t.equal(calls, 0)
})

t.test('serverName replaces the address in the certificate check', async (t) => {
  const credentials = await authority.issue({ name: 'server', addresses: [] })
  const listener = await listen(t, { credentials, ...anyClient })
  const tls = { credentials: client, serverName: 'server.example' }
  await using connection = await tcp({ tls }).connect(listener.address)
  t.equal((await connection.request(Uint8Array.of(7)))[0], 7)
})

t.test('a TLS mismatch is reported on both sides', async (t) => {
  const secure = await listen(t, { credentials: server, ...anyClient })
  await t.rejects(tcp().connect(secure.address), {
    code: 'TRANSPORT_UNTRUSTED',
    message: /requires a secret or TLS/,
  })
  const plain = await tcp().listen('127.0.0.1:0', echo)
  t.teardown(() => plain.close())
  await t.rejects(tcp({ tls: { credentials: client } }).connect(plain.address), {
    code: 'TRANSPORT_PROTOCOL',
  })
})

t.test('new certificates are used for new connections, and the old connections stay', async (t) => {
  const files = {
    certificate: join(t.testdir(), 'server.crt'),
    key: join(t.testdirName, 'server.key'),
    authorities: join(t.testdirName, 'authority.crt'),
  }
  const put = (name: keyof typeof files, text: string): void => {
    writeFileSync(`${files[name]}.new`, text)
    renameSync(`${files[name]}.new`, files[name])
  }
  for (const name of ['certificate', 'key', 'authorities'] as const) put(name, server[name])
  const clock = manualClock()
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) }
  const listener = await tcp({ logger, tls: { credentials: tlsFiles(files, clock), ...anyClient } }).listen(
    '127.0.0.1:0',
    echo,
  )
  t.teardown(() => listener.close())
  const transport = tcp({ tls: { credentials: client } })
  const subjectOfNew = async (): Promise<string | undefined> => {
    await using connection = await transport.connect(listener.address)
    return connection.identity?.subject
  }
  await using before = await transport.connect(listener.address)

  const renewed = await authority.issue({ name: 'renewed' })
  put('certificate', renewed.certificate)
  await clock.advance(1_000)
  t.equal(await subjectOfNew(), 'CN=server,O=Example', 'a certificate without its key changes nothing')
  t.equal(warnings.length, 1)
  put('key', renewed.key)
  await clock.advance(1_000)
  t.equal(await subjectOfNew(), 'CN=renewed,O=Example')
  t.equal((await before.request(Uint8Array.of(7)))[0], 7)
})

t.test('a stalled TLS handshake is closed after handshakeTimeoutMs', async (t) => {
  const listener = await tcp({
    handshakeTimeoutMs: 50,
    tls: { credentials: server },
  }).listen('127.0.0.1:0', echo)
  t.teardown(() => listener.close())
  const socket = connect(Number(listener.address.split(':')[1]), '127.0.0.1')
  // The beginning of a greeting that says it is longer.
  socket.on('error', () => undefined).write(Uint8Array.of(0x16, 3, 1, 2, 0, 1))
  await once(socket.resume(), 'close')
})

t.test('unusable credentials are a TypeError that gives the reason and omits the key', async (t) => {
  const mismatched = { ...server, key: client.key }
  const halfOf = { certificate: server.certificate, authorities: server.authorities }
  for (const [credentials, message] of [
    [mismatched, /tls\.credentials cannot be used/],
    [halfOf, /needs its key/],
    [{ certificate: server.certificate, key: server.key }, /authorities/],
  ] as const) {
    t.throws(() => tcp({ tls: { credentials } }), { name: 'TypeError', message })
  }
})
