import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout } from 'node:timers/promises'
import t from 'tap'
import { tcp } from '../src/index.ts'

const transport = tcp({ framing: 'size-prefixed', maxFrameBytes: 100 })
const dial = (address: string) => connect(Number(address.split(':')[1]), '127.0.0.1')

t.test('frames have only a size; an empty list sends nothing; draining waits for responses', async (t) => {
  const listener = await transport.listen('127.0.0.1:0', async (frame) => {
    if (frame[0] === 3) await Promise.race([listener.drain(), Promise.resolve()])
    return frame[0] === 2 ? [] : frame
  })
  const socket = dial(listener.address)
  socket.write(Buffer.from(['0000000101', '00000000', '0000000102', '000000020304'].join(''), 'hex'))
  t.equal(
    Buffer.concat(await socket.toArray()).toString('hex'),
    ['0000000101', '00000000', '000000020304'].join(''),
  )
})

t.test('an oversized frame closes the connection, and the transport cannot connect', async (t) => {
  await using listener = await transport.listen('127.0.0.1:0', async (frame) => frame)
  const socket = dial(listener.address).resume()
  socket.write(Buffer.from('00000065', 'hex'))
  await once(socket, 'close')
  t.equal(socket.bytesRead, 0)
  await t.rejects(transport.connect(listener.address), /only listens/)
})

t.test(
  'the limit on requests holds within one chunk, and a peer that has left is still served in full',
  async (t) => {
    const limited = tcp({ framing: 'size-prefixed', maxInFlightRequests: 4 })
    const done = Promise.withResolvers<void>()
    let [running, most, handled] = [0, 0, 0]
    await using listener = await limited.listen('127.0.0.1:0', async () => {
      most = Math.max(most, ++running)
      await setTimeout(1)
      running--
      if (++handled === 100) done.resolve()
      return []
    })
    dial(listener.address).end(Buffer.from('0000000101'.repeat(100), 'hex'))
    await done.promise
    t.equal(most, 4)
  },
)

t.test('flow control holds a request back, and sees a large response leave in steps', async (t) => {
  const response = Array.from({ length: 300 }, (_, index) => Buffer.alloc(index % 2 ? 10 : 20_000, index))
  const queued = new Set<number>()
  let isOpen = false
  const controlled = tcp({
    framing: 'size-prefixed',
    flowControl: (connection) => ({
      allowance(frameBytes) {
        if (isOpen) return frameBytes
        void setTimeout(10).then(() => ((isOpen = true), connection.resume()))
        return 0
      },
      handle: (frame, context, handler) => handler(frame, context),
      update: () => void queued.add(connection.queuedBytes),
      end: () => undefined,
    }),
  })
  const request = randomBytes(500_000)
  await using listener = await controlled.listen('127.0.0.1:0', async (frame) => {
    t.ok(isOpen && request.equals(frame))
    return response
  })
  const socket = dial(listener.address)
  socket.write(Buffer.concat([Buffer.from('0007a120', 'hex'), request]))
  const expected = Buffer.concat(response)
  let received = Buffer.alloc(0)
  for await (const chunk of socket)
    if ((received = Buffer.concat([received, chunk])).length === 4 + expected.length) break
  t.ok(received.subarray(4).equals(expected))
  t.ok(queued.size >= expected.length / (256 * 1024))
})
