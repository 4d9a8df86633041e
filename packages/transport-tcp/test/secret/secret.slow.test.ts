// Own process: it changes the environment.
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { inspect } from 'node:util'
import { errorCode, silentLogger } from '@quorate/base'
import { freePort } from '@quorate/base/testing'
import { eventually } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import t, { type Test } from 'tap'
import { tcp, type TcpOptions } from '../../src/index.ts'

const secrets: Record<string, string> = { A: 'a1'.repeat(32), B: 'b2'.repeat(32), C: 'c3'.repeat(32) }
const listOf = (names: string) => names.replaceAll(/[A-C]/g, (name) => secrets[name]!)
const echo = async (frame: Uint8Array) => frame
const credentials = await (await makeAuthority()).issue({ name: 'node' })
const mutual = { tls: { credentials } }
const encrypted = { tls: { credentials, requireClientCertificate: false } }

function setVariable(t: Test, name: string, value: string): void {
  process.env[name] = value
  t.teardown(() => Reflect.deleteProperty(process.env, name))
}

async function outcomeOf(ofListener: TcpOptions, ofClient: TcpOptions): Promise<string | undefined> {
  let served = 0
  await using listener = await tcp({ logger: silentLogger, ...ofListener }).listen(
    '127.0.0.1:0',
    async (frame, { peer }) => {
      served += 1
      return peer.identity === undefined ? frame : Uint8Array.of()
    },
  )
  try {
    await using connection = await tcp(ofClient).connect(listener.address)
    return (await connection.request(Uint8Array.of(1))).length === 1 ? 'served' : 'identified'
  } catch (error) {
    return served === 0 ? errorCode(error) : 'served, and failed'
  }
}

t.test('a listener admits exactly the clients whose first entry is in its list', async (t) => {
  const lists = ['none', 'A', 'B', 'none,A', 'A,none', 'A,B', 'B,A', 'C, B ,A']
  for (const listener of lists)
    for (const client of lists)
      t.equal(
        await outcomeOf({ secret: listOf(listener) }, { secret: listOf(client) }),
        listener.includes(client.split(',')[0]!) ? 'served' : 'TRANSPORT_UNTRUSTED',
        `${client} at ${listener}`,
      )
})

t.test('a secret and certificates refuse each other, and `none` never opens TLS', async (t) => {
  const secret = listOf('A')
  t.equal(await outcomeOf({ secret }, mutual), 'TRANSPORT_UNTRUSTED')
  t.equal(await outcomeOf(encrypted, { secret }), 'TRANSPORT_UNTRUSTED')
  t.equal(await outcomeOf({ ...mutual, secret: 'none' }, {}), 'TRANSPORT_UNTRUSTED')
  setVariable(t, 'QUORATE_SECRET', listOf('none,A'))
  t.equal(await outcomeOf(encrypted, {}), 'TRANSPORT_UNTRUSTED')
  t.equal(await outcomeOf(mutual, mutual), 'identified')
  t.throws(() => tcp({ ...mutual, secret }), /can only be 'none'/)
  t.throws(() => tcp({ framing: 'size-prefixed', secret }), /can only be 'none'/)
})

t.test('the variable applies unless the option replaces it', async (t) => {
  setVariable(t, 'QUORATE_SECRET', `${listOf('A')}\r\n`)
  t.equal(await outcomeOf({}, { secret: listOf('A') }), 'served')
  t.equal(await outcomeOf({}, { secret: 'none' }), 'TRANSPORT_UNTRUSTED')
  t.equal(await outcomeOf({ secret: listOf('B') }, {}), 'TRANSPORT_UNTRUSTED')
})

t.test('an invalid secret is refused, and not quoted', async (t) => {
  for (const secret of [
    '',
    'None',
    'correct horse',
    listOf('A').slice(1),
    listOf('A,'),
    listOf('A,B,C,none'),
    listOf('"A"'),
  ]) {
    setVariable(t, 'QUORATE_SECRET', secret)
    for (const options of [{}, { secret }]) {
      const error = t.throws(() => tcp(options), { code: 'TRANSPORT_SECRET_INVALID' })
      t.notMatch(inspect(error), /a1a1|horse/)
    }
  }
})

t.test('a listener that prefers the secret warns of a client without it', async (t) => {
  for (const [list, client, expected] of [
    ['none,A', 'none', []],
    ['A,none', 'A', []],
    ['A,none', 'none,A', [{ code: 'TRANSPORT_PEER_WITHOUT_SECRET', remoteAddress: '127.0.0.1' }]],
  ] as const) {
    const warnings: object[] = []
    const logger = { ...silentLogger, warn: (fields: object) => void warnings.push(fields) }
    await outcomeOf({ secret: listOf(list), logger }, { secret: listOf(client) })
    t.same(warnings, expected)
  }
})

t.test('no byte of a frame crosses the network as it is', async (t) => {
  const text = Buffer.from('the text of a row')
  for (const [secret, isVisible] of [
    ['none', true],
    [listOf('A'), false],
  ] as const) {
    await using listener = await tcp({ secret }).listen('127.0.0.1:0', echo)
    const seen: Buffer[] = []
    const tap = createServer((client) => {
      const server = connect(Number(listener.address.split(':')[1]), '127.0.0.1')
      for (const socket of [client, server])
        socket.on('data', (chunk: Buffer) => seen.push(chunk)).on('error', () => undefined)
      client.pipe(server).pipe(client)
    })
    const port = await freePort()
    await once(tap.listen(port, '127.0.0.1'), 'listening')
    t.teardown(() => void tap.close())
    await using connection = await tcp({ secret }).connect(`127.0.0.1:${port}`)
    t.same(Buffer.from(await connection.request(text)), text)
    t.equal(Buffer.concat(seen).includes(text), isVisible)
  }
})

t.test('a silent client, and one that stays after its refusal, are disconnected', async (t) => {
  const options = {
    secret: listOf('A'),
    handshakeTimeoutMs: 50,
    closeTimeoutMs: 50,
    maxConnections: 1,
    logger: silentLogger,
  }
  for (const sent of ['', 'QUOR']) {
    await using listener = await tcp(options).listen('127.0.0.1:0', echo)
    const port = Number(listener.address.split(':')[1])
    const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true }).on('error', () => undefined)
    t.teardown(() => socket.destroy())
    socket.write(sent)
    await once(socket.resume(), 'end')
    await eventually('its place is free', () =>
      tcp({ secret: options.secret })
        .connect(listener.address)
        .then((connection) => connection.close().then(() => true)),
    )
    t.pass(sent || 'silent')
  }
})

t.test('beyond loopback, a listener encrypts and authenticates, or is declared open', async (t) => {
  const login = { maxStrangerFrameBytes: 1_024 }
  const kafka = { framing: 'size-prefixed' } as const
  const cases: [TcpOptions, object, RegExp?][] = [
    [{}, {}, /everyone, unencrypted.*same QUORATE_SECRET.*QUORATE_SECRET=none/],
    [{}, login, /not encrypted/],
    [encrypted, {}, /admits everyone\. .*`authentication`.*QUORATE_SECRET=none/],
    [kafka, login, /TLS, with SASL.*trustedNetwork/],
    [encrypted, login],
    [mutual, {}],
    [{ secret: listOf('A') }, {}],
    [{ secret: 'none' }, {}],
    [{ ...kafka, secret: 'none' }, {}],
  ]
  // The name 0 means 0.0.0.0. Each case can bind the port only if a refusal has released it.
  const port = await freePort()
  for (const [options, listenOptions, message] of cases)
    for (const host of ['0.0.0.0', '0', '127.0.0.1', 'localhost']) {
      const closed = tcp(options)
        .listen(`${host}:${port}`, echo, listenOptions)
        .then((listener) => listener.close())
      if (message && host.startsWith('0')) await t.rejects(closed, { code: 'TRANSPORT_NOT_SECURED', message })
      else await t.resolves(closed)
    }
  setVariable(t, 'QUORATE_SECRET', listOf('A'))
  for (const options of [kafka, encrypted])
    await t.rejects(tcp(options).listen('0.0.0.0:0', echo), { code: 'TRANSPORT_NOT_SECURED' })
})

t.test('NODE_TLS_REJECT_UNAUTHORIZED=0 lets no host pose as a node', async (t) => {
  setVariable(t, 'NODE_TLS_REJECT_UNAUTHORIZED', '0')
  t.capture(process, 'emitWarning')
  const foreign = await (await makeAuthority('Other')).issue({ name: 'node' })
  const impostor = { tls: { credentials: foreign, requireClientCertificate: false } }
  t.equal(await outcomeOf(impostor, mutual), 'TRANSPORT_UNTRUSTED')
})
