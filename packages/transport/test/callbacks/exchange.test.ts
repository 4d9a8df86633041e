import t from 'tap'
import { fail, hang, record, recordPort, reject } from '../../../base/test/support/recorder.ts'
import { AcceptedConnections } from '../../src/index.ts'
import { pipe } from './pipes.ts'

const frames = [Uint8Array.of(1), Uint8Array.of(2)]

t.test('a request handler gets each frame once, its calls overlap, and onSettled follows each', async (t) => {
  const onSettled = record(hang)
  const handler = record(async (frame) => {
    await handler.called(2)
    t.ok(onSettled.calls.length < 2)
    return frame
  })
  const { connection } = pipe(handler, onSettled)
  t.strictSame(await Promise.all(frames.map((frame) => connection.request(frame))), frames)
  t.strictSame([handler.arities, handler.mostAtOnce], [[2], 2])
  t.strictSame(
    handler.calls.map(([frame]) => frame),
    frames,
  )
  const { peer, signal } = handler.calls[0]![1]
  t.strictSame([peer.remoteAddress, signal.aborted], ['client', false])
  t.strictSame(onSettled.calls, [[], []])
})

t.test('an exception or a rejection from a request handler closes the connection', async (t) => {
  for (const handler of [fail, reject]) {
    const { connection } = pipe(handler)
    await t.rejects(connection.request(frames[0]!), { code: 'TRANSPORT_DISCONNECTED' })
  }
})

t.test('the ports of a connection get the arguments that their interfaces declare', async (t) => {
  const { connection, channel, link, receiver } = pipe(async (frame) => frame)
  await connection.request(frames[0]!)
  await connection.close()
  t.has(channel.most, { send: 1, queuedBytes: 0, end: 0 })
  t.has(link.most, { send: 3, close: 0 })
  t.has(receiver.most, { receive: 3, lost: 1 })

  const gone = Promise.withResolvers<void>()
  const accepted = recordPort({ gone: gone.promise, drain() {}, close: async () => gone.resolve() })
  const all = new AcceptedConnections()
  all.add(accepted.port)
  await Promise.all([all.drain(), all.close()])
  t.strictSame(accepted.most, { drain: 0, close: 0 })
})
