import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { systemClock } from '@quorate/base'
import { responseGateOf, ResponseTurns } from '@quorate/transport/internal'
import { seededRandom } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import { type ApiHandler, type BodyCodec, defineApi, handle, rpcClient, serveRpc } from '@quorate/transport'
import t, { type Test } from 'tap'
import { parseAddress } from '../src/address.ts'
import { BufferedBytes } from '../src/buffered-bytes.ts'
import { tcp } from '../src/index.ts'
import { SocketGate } from '../src/socket-gate.ts'

const bytes: BodyCodec<Uint8Array> = {
  byteLength: ({ length }) => length,
  write: (body, into, at) => into.set(body, at),
  read: (body) => body,
}
const api = defineApi({ key: 1, name: 'Get', versions: [{ request: bytes, response: bytes }] })

async function setUp(t: Test, handler: ApiHandler<Uint8Array, Uint8Array>) {
  const transport = tcp({ maxFrameBytes: 2 ** 20, maxWriteQueueBytes: 2 ** 22, maxBufferedBytes: 2 ** 24 })
  const server = await serveRpc({
    transport,
    address: '127.0.0.1:0',
    handlers: [handle(api, handler)],
    maxInFlightRequests: 1_200,
  })
  t.teardown(() => server.close())
  const clientOf = (address = server.address) => {
    const client = rpcClient({
      transport,
      address,
      clock: systemClock,
      random: seededRandom(1),
      requestTimeoutMs: 120_000,
    })
    t.teardown(() => client.close())
    return (byte: number, signal?: AbortSignal) =>
      client.request(api, Uint8Array.of(byte), signal && { signal })
  }
  return { server, clientOf }
}

t.test(
  'a client that stops reading holds back neither others nor its own heartbeats and cancellations',
  async (t) => {
    const [heartbeat, read] = [0, 1]
    const counts = { heartbeats: 0, built: 0, waiting: 0 }
    const { server, clientOf } = await setUp(t, (request, { peer, signal }) => {
      const gate = responseGateOf(peer)!
      const build = (): Uint8Array => {
        counts.built += 1
        gate.count(500_000)
        return new Uint8Array(500_000)
      }
      if (request[0] === read) return gate.isOpen ? build() : gate.wait(build, signal)
      counts.heartbeats += 1
      counts.waiting = gate.waitingAtListener
      return request
    })
    let upstream!: Socket
    const relay = createServer((socket) => {
      upstream = connect(parseAddress(server.address))
      socket.pipe(upstream)
      upstream.on('data', (chunk) => socket.write(chunk))
      for (const each of [socket, upstream]) each.on('error', () => each.destroy())
    }).listen(0, '127.0.0.1')
    await once(relay, 'listening')
    t.teardown(() => void relay.close())
    const stalled = clientOf(`127.0.0.1:${(relay.address() as AddressInfo).port}`)
    await stalled(heartbeat)
    upstream.pause()

    const stops = Array.from({ length: 1_500 }, () => new AbortController())
    const cancelled = Promise.allSettled(stops.map(({ signal }) => stalled(read, signal)))
    const kept = [stalled(read), stalled(heartbeat)]
    await until(() => counts.heartbeats === 2)
    t.ok(counts.waiting > 1_400, 'more wait than may be in flight')
    t.equal((await clientOf()(read)).length, 500_000)

    for (const stop of stops) stop.abort()
    await cancelled
    kept.push(stalled(heartbeat))
    await until(() => counts.heartbeats === 3)
    t.ok(counts.waiting <= 1)
    upstream.resume()
    t.same(
      (await Promise.all(kept)).map(({ length }) => length),
      [500_000, 1, 1],
    )
    t.ok(counts.built < 100, 'no cancelled result is built')
  },
)

for (const [kind, size] of [
  ['calls', 40_000],
  ['long polls that wake together', 10_000],
] as const)
  t.test(`a thousand ${kind} get their results from a handler that reuses its buffer`, async (t) => {
    const reused = new Uint8Array(size)
    const woken = Promise.withResolvers<void>()
    let last = kind === 'calls' ? Promise.resolve() : woken.promise
    let arrived = 0
    const { clientOf } = await setUp(t, ([byte]) => {
      const result = last.then(() => reused.fill(byte!))
      last = result.then(() => undefined)
      if (++arrived === 1_000) woken.resolve()
      return result
    })
    const call = clientOf()
    const sent = Array.from({ length: 1_000 }, (_, index) => index % 256)
    t.same(await Promise.all(sent.map(async (byte) => (await call(byte)).at(-1))), sent)
  })

t.test('a response may fill a frame beside sixteen clients that each leave one unread', async (t) => {
  const frameBytes = 2 ** 24
  const buffered = new BufferedBytes(32 * frameBytes)
  const gate = new SocketGate({
    channel: { queuedBytes: 0, allowsBacklog: false },
    turns: new ResponseTurns(),
    buffered,
    maxWriteQueueBytes: 4 * frameBytes,
  })
  buffered.change(16 * frameBytes)
  t.ok(gate.roomBytes >= frameBytes)
  buffered.change(15.75 * frameBytes)
  t.equal(gate.roomBytes, 262_144, 'responses are small before the listener closes connections')
})

function gateOf(queuedBytes: number, turns = new ResponseTurns(), buffered = new BufferedBytes(2 ** 29)) {
  const channel = { queuedBytes, allowsBacklog: false }
  return new SocketGate({ channel, turns, buffered, maxWriteQueueBytes: 2 ** 26 })
}

t.test("while the listener's memory is scarce, only a short queue takes a response", async (t) => {
  const buffered = new BufferedBytes(2 ** 29)
  const gates = [60_000, 1_000_000].map((queuedBytes) => gateOf(queuedBytes, undefined, buffered))
  const open = (): boolean[] => gates.map(({ isOpen }) => isOpen)
  t.same(open(), [true, true])
  buffered.change(100_000_000)
  t.same(open(), [true, false])
})

t.test(
  'a listener with too many waiting requests stops reading a socket that has many of them',
  async (t) => {
    const turns = new ResponseTurns()
    const gates = [9_000, 10].map((count) => {
      const gate = gateOf(2 ** 22, turns)
      for (let left = count; left > 0; left--) void gate.wait(() => undefined, new AbortController().signal)
      return gate
    })
    t.same(
      gates.map(({ isFull }) => isFull),
      [true, false],
    )
  },
)

t.test('thousands of small responses that have waited are not built in one turn', async (t) => {
  const channel = { queuedBytes: 2 ** 22, allowsBacklog: false }
  const buffered = new BufferedBytes(2 ** 29)
  const gate = new SocketGate({ channel, turns: new ResponseTurns(), buffered, maxWriteQueueBytes: 2 ** 26 })
  const waits = Array.from({ length: 8_000 }, () =>
    gate.wait(() => gate.count(20), new AbortController().signal),
  )
  channel.queuedBytes = 0
  gate.sent()
  t.ok(gate.waiting > 6_000, `${gate.waiting} still wait`)
  await Promise.all(waits)
})

t.test('the result of a command does not wait behind a burst of reads', async (t) => {
  const channel = { queuedBytes: 2 ** 22, allowsBacklog: false }
  const buffered = new BufferedBytes(2 ** 29)
  const gate = new SocketGate({ channel, turns: new ResponseTurns(), buffered, maxWriteQueueBytes: 2 ** 26 })
  const built: string[] = []
  const { signal } = new AbortController()
  const waits = ['read', 'command'].map((kind) =>
    gate.wait(() => built.push(kind), signal, kind === 'command'),
  )
  channel.queuedBytes = 0
  gate.sent()
  await Promise.all(waits)
  t.same(built, ['command', 'read'])
})
