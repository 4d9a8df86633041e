// Own process: it replaces a method of Node.js's sockets.
import { once } from 'node:events'
import { type AddressInfo, createServer, Socket } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import t from 'tap'
import { tcp } from '../../src/index.ts'

t.test('a burst of handshakes is spread over turns, and those that hang delay no other', async (t) => {
  const transport = tcp({ secret: 'a1'.repeat(32), connectTimeoutMs: 60_000 })
  await using listener = await transport.listen('127.0.0.1:0', async (frame) => frame)
  await using silent = createServer((socket) => socket.on('error', () => undefined).resume())
  await once(silent.listen(0, '127.0.0.1'), 'listening')
  const connects = t.capture(Socket.prototype, 'connect', Reflect.get(Socket.prototype, 'connect'))
  const stop = new AbortController()
  const address = `127.0.0.1:${(silent.address() as AddressInfo).port}`
  const hanging = Promise.allSettled(
    Array.from({ length: 40 }, () => transport.connect(address, { signal: AbortSignal.any([stop.signal]) })),
  )
  await nextTurn()
  const begun = connects.calls.length
  t.ok(begun >= 4 && begun <= 8, `${begun} have begun`)
  await t.resolves(transport.connect(listener.address).then((connection) => connection.close()))
  t.equal(connects.calls.length, 41)
  stop.abort()
  await hanging
})
