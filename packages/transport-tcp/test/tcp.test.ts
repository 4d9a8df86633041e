import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import type { AddressInfo, Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import type { Connection, Listener, RequestHandler } from '@quorate/transport'
import type { Logger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { tcp } from '../src/index.ts'
import type { TcpOptions } from '../src/index.ts'
import { PREAMBLE } from '../src/preamble.ts'

const echo: RequestHandler = async (frame) => frame

/** A logger that remembers the codes of the errors it was told of. */
function recorder(): { logger: Logger; codes: string[] } {
  const codes: string[] = []
  const record = (fields: object): void => {
    codes.push((fields as { err: { code: string } }).err.code)
  }
  return { codes, logger: { ...silentLogger, warn: record, error: record } }
}

/** A logger that remembers what it was warned of. */
function watched(): { logger: Logger; warnings: object[] } {
  const warnings: object[] = []
  return { warnings, logger: { ...silentLogger, warn: (fields) => void warnings.push(fields) } }
}

/** A connection to `address`, as soon as there is room for one. */
async function untilConnected(address: string): Promise<Connection> {
  for (;;) {
    const connection = await tcp()
      .connect(address)
      .catch(() => undefined)
    if (connection !== undefined) return connection
  }
}

/** A listener on loopback and a bare socket to it, both closed with the test. */
async function bare(
  t: { teardown(fn: () => unknown): void },
  options: TcpOptions,
  handler = echo,
): Promise<{ listener: Listener; socket: Socket; gone: Promise<unknown> }> {
  const listener = await tcp(options).listen('127.0.0.1:0', handler)
  const socket = connect(Number(listener.address.split(':')[1]), '127.0.0.1')
  const gone = new Promise((resolve) => {
    socket.on('error', () => undefined).on('close', resolve)
  })
  t.teardown(async () => {
    socket.destroy()
    await listener.close()
  })
  await once(socket, 'connect')
  return { listener, socket, gone }
}

/** A server that is not ours; `greet` is what it does with a connection. */
async function foreign(
  t: { teardown(fn: () => unknown): void },
  greet: (socket: Socket) => void,
): Promise<string> {
  const sockets: Socket[] = []
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => undefined))
    greet(socket)
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
  })
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

function request(id: number, payload: Uint8Array): Buffer {
  const header = Buffer.alloc(9)
  header.writeUInt32BE(5 + payload.length)
  header.writeUInt8(1, 4)
  header.writeUInt32BE(id, 5)
  return Buffer.concat([header, payload])
}

t.test('a foreign client is turned away with one clear warning', async (t) => {
  const { logger, codes } = recorder()
  const { socket, gone } = await bare(t, { logger })
  socket.resume().write('GET / HTTP/1.1\r\n\r\n')
  await gone
  t.strictSame(codes, ['TRANSPORT_PROTOCOL'])
})

t.test('a client of another protocol version is turned away', async (t) => {
  const { logger, codes } = recorder()
  const { socket, gone } = await bare(t, { logger })
  socket.resume().write(Uint8Array.of(0x51, 0x55, 0x4f, 0x52, 0, 2, 0, 0))
  await gone
  t.strictSame(codes, ['TRANSPORT_PROTOCOL'])
})

t.test(
  'a foreign server is TRANSPORT_PROTOCOL, one that closes the connection TRANSPORT_UNREACHABLE',
  async (t) => {
    const mailServer = await foreign(t, (socket) => void socket.write('220 mail.example ESMTP\r\n'))
    await t.rejects(tcp().connect(mailServer), { code: 'TRANSPORT_PROTOCOL' })
    const quitter = await foreign(t, (socket) => void socket.destroy())
    await t.rejects(tcp().connect(quitter), { code: 'TRANSPORT_UNREACHABLE' })
  },
)

t.test(
  'a server that accepts and stays silent is TRANSPORT_UNREACHABLE after connectTimeoutMs',
  async (t) => {
    const accepted = Promise.withResolvers<void>()
    const address = await foreign(t, () => accepted.resolve())
    const clock = manualClock()
    const connecting = tcp({ clock, connectTimeoutMs: 300 }).connect(address)
    const outcome = t.rejects(connecting, { code: 'TRANSPORT_UNREACHABLE' })
    await accepted.promise
    await clock.advance(300)
    await outcome
  },
)

t.test('an abort while connecting rejects with the reason', async (t) => {
  const accepted = Promise.withResolvers<void>()
  const address = await foreign(t, () => accepted.resolve())
  const controller = new AbortController()
  const outcome = t.rejects(tcp().connect(address, { signal: controller.signal }), { message: 'enough' })
  await accepted.promise
  controller.abort(new Error('enough'))
  await outcome
})

t.test('a silent client is closed after handshakeTimeoutMs', async (t) => {
  const clock = manualClock()
  const { logger, codes } = recorder()
  const { socket, gone } = await bare(t, { clock, logger, handshakeTimeoutMs: 200 })
  await once(socket, 'data')
  await clock.advance(200)
  await gone
  t.strictSame(codes, ['TRANSPORT_PROTOCOL'])
})

t.test(
  'a response that keeps arriving may take longer than frameTimeoutMs, and one that stops may not',
  async (t) => {
    const clock = manualClock()
    const accepted = Promise.withResolvers<Socket>()
    const server = createServer((socket) => {
      socket
        .on('error', () => undefined)
        .setNoDelay(true)
        .write(PREAMBLE)
      accepted.resolve(socket.resume())
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    t.teardown(() => void server.close())
    const { port } = server.address() as AddressInfo
    await using connection = await tcp({ clock, frameTimeoutMs: 200 }).connect(`127.0.0.1:${port}`)
    let isClosed = false
    void connection.closed.then(() => (isClosed = true))
    const socket = await accepted.promise
    const frame = request(1, new Uint8Array(500))

    for (let at = 0; at < 100; at += 20) {
      socket.write(frame.subarray(at, at + 20))
      // The second turn of the event loop has read it.
      await sleep(10)
      await sleep(10)
      await clock.advance(150)
    }
    t.equal(isClosed, false)

    await clock.advance(400)
    t.match(await connection.closed, { code: 'TRANSPORT_PROTOCOL' })
  },
)

t.test('a stalled frame closes its connection after frameTimeoutMs', async (t) => {
  const clock = manualClock()
  const { logger, codes } = recorder()
  const { socket, gone } = await bare(t, { clock, logger, frameTimeoutMs: 200 })
  // The echo of the whole frame proves that the half one behind it has been read.
  socket.write(
    Buffer.concat([PREAMBLE, request(1, Uint8Array.of(7)), request(2, new Uint8Array(50)).subarray(0, 20)]),
  )
  let received = 0
  for await (const chunk of socket.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    received += chunk.length
    if (received === PREAMBLE.length + 10) break
  }
  socket.resume()
  await clock.advance(199)
  t.equal(codes.length, 0)
  await clock.advance(1)
  await gone
  t.strictSame(codes, ['TRANSPORT_PROTOCOL'])
})

t.test('a connection over maxConnections is closed before it is ready', async (t) => {
  const listener = await tcp({ maxConnections: 1 }).listen('127.0.0.1:0', echo)
  t.teardown(() => listener.close())
  const first = await tcp().connect(listener.address)
  await t.rejects(tcp().connect(listener.address), { code: 'TRANSPORT_UNREACHABLE' })
  t.equal((await first.request(Uint8Array.of(5)))[0], 5)
})

t.test(
  'one address gets no more than maxConnectionsPerAddress, and gives back those it closes',
  async (t) => {
    const { logger, warnings } = watched()
    const listener = await tcp({ maxConnectionsPerAddress: 1, logger }).listen('127.0.0.1:0', echo)
    t.teardown(() => listener.close())
    const first = await tcp().connect(listener.address)
    await t.rejects(tcp().connect(listener.address), { code: 'TRANSPORT_UNREACHABLE' })
    t.match(warnings, [{ remoteAddress: '127.0.0.1', maxConnectionsPerAddress: 1 }])
    t.equal((await first.request(Uint8Array.of(5)))[0], 5)
    await first.close()
    await using next = await untilConnected(listener.address)
    t.equal((await next.request(Uint8Array.of(6)))[0], 6)
  },
)

t.test('an idle connection is closed by the client, and no request fails', async (t) => {
  const clock = manualClock()
  const listener = await tcp({ clock, idleTimeoutMs: 1_000 }).listen('127.0.0.1:0', echo)
  t.teardown(() => listener.close())
  const connection = await tcp({ clock, idleTimeoutMs: 1_000 }).connect(listener.address)
  for (let round = 0; round < 5; round += 1) {
    await connection.request(new Uint8Array(1))
    await clock.advance(399)
  }
  await connection.request(new Uint8Array(1))
  await clock.advance(800)
  t.equal(await connection.closed, undefined, 'this side closed it')
})

t.test('a connection whose peer asks nothing is closed after idleTimeoutMs', async (t) => {
  const clock = manualClock()
  const { socket, gone } = await bare(t, { clock, idleTimeoutMs: 1_000 })
  socket.write(PREAMBLE)
  await once(socket, 'data')
  socket.resume()
  await clock.advance(1_000)
  await gone
})

t.test('a peer that does not authenticate in time is closed, if the layer above requires it', async (t) => {
  const clock = manualClock()
  const listener = await tcp({ clock, strangerTimeoutMs: 500 }).listen(
    '127.0.0.1:0',
    async (frame, { peer }) => {
      if (frame[0] === 1) peer.trust()
      return frame
    },
    { maxStrangerFrameBytes: 100 },
  )
  t.teardown(() => listener.close())
  const [known, stranger] = [await tcp().connect(listener.address), await tcp().connect(listener.address)]
  await known.request(Uint8Array.of(1))
  await stranger.request(Uint8Array.of(2))
  await clock.advance(500)
  t.match(await stranger.closed, { code: 'TRANSPORT_DISCONNECTED' })
  t.equal((await known.request(Uint8Array.of(3)))[0], 3)
  await known.close()
})

t.test('a peer that reads nothing for writeTimeoutMs is closed', async (t) => {
  const clock = manualClock()
  const { logger, codes } = recorder()
  const answered = Promise.withResolvers<void>()
  const { socket, gone } = await bare(t, { clock, logger, writeTimeoutMs: 300 }, async () => {
    setImmediate(answered.resolve)
    return new Uint8Array(16 * 1024 * 1024)
  })
  socket.pause()
  socket.write(Buffer.concat([PREAMBLE, request(1, new Uint8Array(1))]))
  await answered.promise
  await clock.advance(300)
  socket.resume()
  await gone
  t.strictSame(codes, ['TRANSPORT_PROTOCOL'])
})

t.test(
  'no more than maxInFlightRequests handlers run for one connection, and all requests are answered',
  async (t) => {
    let running = 0
    let most = 0
    const listener = await tcp({ maxInFlightRequests: 3 }).listen('127.0.0.1:0', async (frame) => {
      most = Math.max(most, ++running)
      await new Promise((resolve) => {
        setImmediate(resolve)
      })
      running--
      return frame
    })
    t.teardown(() => listener.close())
    const connection = await tcp().connect(listener.address)
    const answers = await Promise.all(
      Array.from({ length: 100 }, (_, i) => connection.request(Uint8Array.of(i))),
    )
    t.strictSame(
      answers.map((answer) => answer[0]),
      [...answers.keys()],
    )
    t.equal(most, 3)
  },
)

t.test(
  'a peer that sends requests and does not read is disconnected before its responses fill the memory',
  async (t) => {
    const { promise: closed, resolve } = Promise.withResolvers<string>()
    const logger: Logger = {
      ...silentLogger,
      warn: (fields) => resolve((fields as { err: { code: string } }).err.code),
    }
    const limits = { maxFrameBytes: 1024 * 1024, maxWriteQueueBytes: 4 * 1024 * 1024 }
    const { socket } = await bare(t, { logger, ...limits }, async () => new Uint8Array(limits.maxFrameBytes))
    socket.pause()
    socket.write(PREAMBLE)
    socket.write(Buffer.concat(Array.from({ length: 100 }, (_, i) => request(i, new Uint8Array(1)))))
    t.equal(await closed, 'TRANSPORT_OVERLOADED')
  },
)

t.test('requests beyond maxPendingRequests are refused and not sent', async (t) => {
  let calls = 0
  const listener = await tcp().listen('127.0.0.1:0', async (frame) => {
    calls++
    return frame
  })
  t.teardown(() => listener.close())
  const connection = await tcp({ maxPendingRequests: 1 }).connect(listener.address)
  const first = connection.request(new Uint8Array(1))
  await t.rejects(connection.request(new Uint8Array(1)), { code: 'TRANSPORT_OVERLOADED' })
  await first
  t.equal(calls, 1)
})

t.test('an address that the machine does not have, or no port, is TRANSPORT_ADDRESS_INVALID', async (t) => {
  await t.rejects(tcp().listen('192.0.2.1:0', echo), { code: 'TRANSPORT_ADDRESS_INVALID' })
  await t.rejects(tcp().connect('127.0.0.1:0'), { code: 'TRANSPORT_ADDRESS_INVALID' })
})

t.test('options that are wrong are a TypeError that names them', async (t) => {
  t.throws(() => tcp({ maxFrameBytes: 0 }), { name: 'TypeError', message: /maxFrameBytes/ })
  t.throws(() => tcp({ maxWriteQueueBytes: 1 }), { name: 'TypeError', message: /maxWriteQueueBytes/ })
  t.throws(() => tcp({ maxFrameByts: 1 } as TcpOptions), { name: 'TypeError', message: /maxFrameByts/ })
})

t.test('close delivers the answers that were given before it', async (t) => {
  const answered = Promise.withResolvers<void>()
  const listener = await tcp().listen('127.0.0.1:0', async () => {
    setImmediate(answered.resolve)
    return new Uint8Array(1024 * 1024)
  })
  const connection = await tcp().connect(listener.address)
  const request = connection.request(new Uint8Array(1))
  await answered.promise
  await listener.close()
  t.equal((await request).byteLength, 1024 * 1024)
})

t.test('close does not wait longer than closeTimeoutMs for a peer that does not read', async (t) => {
  const clock = manualClock()
  const answered = Promise.withResolvers<void>()
  const limits = { maxFrameBytes: 32 * 1024 * 1024, maxWriteQueueBytes: 32 * 1024 * 1024 }
  const { listener, socket } = await bare(t, { clock, closeTimeoutMs: 400, ...limits }, async () => {
    setImmediate(answered.resolve)
    return new Uint8Array(limits.maxFrameBytes)
  })
  socket.pause()
  socket.write(Buffer.concat([PREAMBLE, request(1, new Uint8Array(1))]))
  await answered.promise
  let closed = false
  const closing = listener.close().then(() => {
    closed = true
  })
  await clock.advance(399)
  t.equal(closed, false)
  await clock.advance(1)
  await closing
})

t.test('a write queue smaller than the socket buffers does not block a connection permanently', async (t) => {
  const small = tcp({ maxFrameBytes: 8_000, maxWriteQueueBytes: 8_000 })
  const listener = await small.listen('127.0.0.1:0', async () => new Uint8Array(6_000))
  t.teardown(() => listener.close())
  const connection = await tcp().connect(listener.address)
  for (let i = 0; i < 5; i++) t.equal((await connection.request(new Uint8Array(1))).length, 6_000)
})
