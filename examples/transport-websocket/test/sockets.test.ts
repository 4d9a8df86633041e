// Own process: it replaces methods of Node.js's sockets.
import { Server, Socket } from 'node:net'
import { networkInterfaces } from 'node:os'
import t from 'tap'
import { webSocketTransport } from '../src/web-socket-transport.ts'

const echo = async (frame: Uint8Array) => frame
const hasIpv6 = Object.values(networkInterfaces()).some((all) =>
  all?.some(({ address }) => address === '::1'),
)

t.test('an IPv6 address is in brackets', { skip: !hasIpv6 && 'this machine has no IPv6' }, async (t) => {
  await using listener = await webSocketTransport().listen('[::1]:0', echo)
  t.match(listener.address, /^\[::1\]:\d+$/)
  await using connection = await webSocketTransport().connect(listener.address)
  t.same(await connection.request(Uint8Array.of(7)), Uint8Array.of(7))
})

t.test('port 80 is not taken for a free port, although a URL omits it', async (t) => {
  // Binding that port needs privileges.
  const listen = t.capture(Server.prototype, 'listen', function (this: Server) {
    process.nextTick(() => this.emit('error', new Error('not bound')))
    return this
  })
  await t.rejects(webSocketTransport().listen('127.0.0.1:80', echo))
  t.equal(listen.args()[0]?.[0], 80)
})

t.test('both ends probe an idle connection, so that a vanished peer does not stay', async (t) => {
  const keepAlive = t.capture(Socket.prototype, 'setKeepAlive', Reflect.get(Socket.prototype, 'setKeepAlive'))
  await using listener = await webSocketTransport().listen('127.0.0.1:0', echo)
  await using connection = await webSocketTransport().connect(listener.address)
  await connection.request(Uint8Array.of(7))
  t.same(keepAlive.args(), [
    [true, 30_000],
    [true, 30_000],
  ])
})
