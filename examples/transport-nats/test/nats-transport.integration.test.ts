import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { connect } from '@nats-io/transport-node'
import { eventually, outputOf, startProxy, until } from '@quorate/testkit'
import { findNats, type NatsServer, notInstalled, startNats } from '@quorate/testkit/nats'
import type { RequestHandler } from '@quorate/transport'
import { rpcConformance, transportConformance, type TransportUnderTest } from '@quorate/transport/conformance'
import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { type NatsTransport, openNatsTransport } from '../src/nats-transport.ts'

const skip = findNats() === undefined && notInstalled
const echo: RequestHandler = async (frame) => frame
const never: RequestHandler = () => new Promise(() => undefined)
const ignore = (): void => undefined

function open(
  servers: string,
  name?: string,
  warn: (message: string) => void = ignore,
): Promise<NatsTransport> {
  return openNatsTransport({ servers, warn, reconnectTimeWait: 20, ...(name !== undefined && { name }) })
}

async function proxyTo(server: NatsServer) {
  const proxy = await startProxy({ host: '127.0.0.1', port: Number(server.address.split(':')[1]) })
  return Object.assign(proxy, { address: `127.0.0.1:${proxy.port}` })
}

function untilReachable(transport: NatsTransport, address: string): Promise<void> {
  return eventually(`${address} is reachable`, async () =>
    (await transport.connect(address)).close().then(() => true),
  )
}

t.test('NATS passes the conformance suites', { skip }, async (t) => {
  const server = await startNats()
  t.teardown(() => server.kill())
  let count = 0
  async function create(): Promise<TransportUnderTest> {
    const name = `node-${++count}`
    const proxy = await proxyTo(server)
    const transport = await open(proxy.address, name)
    return {
      transport,
      maxFrameBytes: 1024 * 1024 - 5,
      address: () => `${name}/${++count}`,
      faults: {
        async reset() {
          await using listener = await transport.listen(name, echo)
          const connection = await transport.connect(listener.address)
          proxy.reset()
          await connection.closed
          await untilReachable(transport, name)
        },
        silence: () => proxy.silence(),
      },
      async teardown() {
        await transport.close()
        proxy.close()
      },
    }
  }
  transportConformance({ test: (name, run) => t.test(name, run), create, supports: { faults: true } })
  rpcConformance({ test: (name, run) => t.test(name, run), create })
})

t.test("the limit follows the server's max_payload, and a later change is reported", { skip }, async (t) => {
  const config = join(t.testdir({ 'nats.conf': 'max_payload: 300000' }), 'nats.conf')
  await using server = await startNats(['--config', config])
  const warnings: string[] = []
  await using transport = await open(server.address, 'one', (message) => warnings.push(message))
  t.equal(transport.maxFrameBytes, 299_995)
  await server.kill()
  await writeFile(config, 'max_payload: 200000')
  await server.start()
  await until(() => warnings.length === 2)
  t.match(warnings, [/lost the NATS server/, /max_payload is no longer 300000/])
})

t.test(
  'a restart of the server breaks connections, and listeners accept new ones after it',
  { skip },
  async (t) => {
    await using server = await startNats()
    await using one = await open(server.address, 'one')
    await using client = await open(server.address)
    const called = Promise.withResolvers<AbortSignal>()
    await one.listen('one', echo)
    await one.listen('one/slow', (frame, context) => {
      called.resolve(context.signal)
      return never(frame, context)
    })
    const connection = await client.connect('one/slow')
    const broken = t.rejects(connection.request(Uint8Array.of(1)), { code: 'TRANSPORT_DISCONNECTED' })
    const signal = await called.promise

    await server.kill()
    await broken
    await until(() => signal.aborted)
    await t.rejects(client.connect('one'), { code: 'TRANSPORT_UNREACHABLE' })

    await server.start()
    await untilReachable(client, 'one')
    t.same(await (await client.connect('one')).request(Uint8Array.of(2)), Uint8Array.of(2))
  },
)

t.test('a peer that is cut off from the server is unreachable, and never refused', { skip }, async (t) => {
  await using server = await startNats()
  await using proxy = await proxyTo(server)
  await using one = await open(proxy.address, 'one')
  await using client = await open(server.address)
  await one.listen('one', echo)
  const idle = await client.connect('one')

  proxy.close()
  t.match(await idle.closed, { code: 'TRANSPORT_DISCONNECTED' }, 'an idle connection notices')
  await t.rejects(client.connect('one'), { code: 'TRANSPORT_UNREACHABLE' })

  await proxy.listen()
  await untilReachable(client, 'one')
  await t.rejects(client.connect('one/other'), { code: 'TRANSPORT_REFUSED' }, 'the peer itself refuses')
})

t.test('requests are refused once 64 MiB wait for a silent server', { skip }, async (t) => {
  await using server = await startNats()
  await using proxy = await proxyTo(server)
  await using one = await open(proxy.address, 'one')
  await one.listen('one', echo)
  const connection = await one.connect('one')
  const frame = new Uint8Array(one.maxFrameBytes)
  for (let sent = 0; sent < 70; sent++) await connection.request(frame)
  proxy.silence()
  const requests = Array.from({ length: 70 }, () => connection.request(frame))
  await t.rejects(Promise.race(requests), { code: 'TRANSPORT_OVERLOADED' })
  proxy.close()
})

t.test('a name has one owner, which alone listens at its addresses', { skip }, async (t) => {
  await using server = await startNats()
  await using one = await open(server.address, 'one')
  await t.rejects(open(server.address, 'one'), { code: 'TRANSPORT_ADDRESS_IN_USE' })
  await t.rejects(one.listen('two', echo), { code: 'TRANSPORT_ADDRESS_INVALID' })
  for (const name of ['', 'a.b', '*', 'a b', 'a/b'])
    await t.rejects(open(server.address, name), { code: 'TRANSPORT_ADDRESS_INVALID' }, `"${name}"`)
})

t.test('a subscriber that only watches does not own a name', { skip }, async (t) => {
  await using server = await startNats()
  const watcher = await connect({ servers: server.address })
  t.teardown(() => watcher.close())
  watcher.subscribe('quorate.>', { callback: ignore })
  await watcher.flush()
  await using _ = await open(server.address, 'one')
  await t.rejects(open(server.address, 'one'), { code: 'TRANSPORT_ADDRESS_IN_USE' })
})

t.test('a connect that the listener cannot parse is not reported as a refusal', { skip }, async (t) => {
  await using server = await startNats()
  await using one = await open(server.address, 'one')
  await one.listen('one', echo)
  await using client = await openNatsTransport({ servers: server.address, inboxPrefix: 'odd:prefix' })
  await t.rejects(client.connect('one'), { code: 'TRANSPORT_PROTOCOL' })
})

t.test('the example program keeps a store on three nodes', { skip }, async (t) => {
  await using server = await startNats()
  const command = [process.execPath, join(import.meta.dirname, '../src/main.ts'), server.address]
  t.equal(await outputOf(command, '', { env: { ...process.env, NODE_OPTIONS: '' } }), 'hello over NATS\n')
})

t.test("the example program uses the server's TLS and login", { skip }, async (t) => {
  const { certificate, key, authorities } = await (await makeAuthority()).issue({ name: 'nats' })
  const files = t.testdir({ certificate, key, authorities })
  const tls = ['--tls', '--tlscert', `${files}/certificate`, '--tlskey', `${files}/key`]
  await using server = await startNats(['--auth', 'right', ...tls])
  const command = [process.execPath, join(import.meta.dirname, '../src/main.ts'), server.address]
  const runWith = (NATS_TOKEN: string) =>
    outputOf(command, '', {
      env: { ...process.env, NODE_OPTIONS: '', NATS_TOKEN, NATS_CA: `${files}/authorities` },
    })
  t.equal(await runWith('right'), 'hello over NATS\n')
  await t.rejects(runWith('wrong'), /Authorization Violation/)
})

t.test('a transport with undefined options reconnects, as by default', { skip }, async (t) => {
  await using server = await startNats()
  const unset: object = { reconnect: undefined, maxReconnectAttempts: undefined, pingInterval: undefined }
  await using transport = await openNatsTransport({
    servers: server.address,
    name: 'one',
    warn: ignore,
    ...unset,
  })
  await using listener = await transport.listen('one', echo)
  await server.kill()
  await server.start()
  await t.resolves(untilReachable(transport, listener.address))
})
