import { manualClock } from '@quorate/base/testing'
import type { RequestHandler } from '@quorate/transport'
import t from 'tap'
import { memoryNetwork } from '../src/index.ts'

const echo: RequestHandler = async (frame) => frame

/** Random numbers from a list, then 0.99: nothing happens. */
const chances =
  (...numbers: number[]) =>
  (): number =>
    numbers.shift() ?? 0.99

t.test('a repeated request reaches its handler twice, and is answered once', async (t) => {
  const network = memoryNetwork({ repeatRate: 0.5, random: chances(0) })
  const seen: number[] = []
  await network.transport('b').listen('b', async (frame) => {
    seen.push(frame[0]!)
    // What a handler does to its frame is not in the next one.
    frame[0] = 9
    return frame
  })
  const connection = await network.transport('a').connect('b')
  t.equal((await connection.request(Uint8Array.of(7)))[0], 9)
  await connection.request(Uint8Array.of(8))
  t.strictSame(seen, [7, 7, 8])
})

t.test('a frame that is held back is overtaken', async (t) => {
  const clock = manualClock()
  const network = memoryNetwork({ clock, reorderRate: 0.5, reorderByMs: 5, random: chances(0.99, 0.99, 0) })
  const seen: number[] = []
  await network.transport('b').listen('b', async (frame) => {
    seen.push(frame[0]!)
    return frame
  })
  const connection = await network.transport('a').connect('b')
  const answers = Promise.all([1, 2].map((byte) => connection.request(Uint8Array.of(byte))))
  await clock.advance(20)
  await answers
  t.strictSame(seen, [2, 1])
})

t.test('frames queue behind earlier ones, separately in each direction', async (t) => {
  const clock = manualClock()
  const network = memoryNetwork({ clock, bytesPerSecond: 1_000, latencyMs: 10 })
  const arrivedAtMs: number[] = []
  await network.transport('b').listen('b', async () => {
    arrivedAtMs.push(clock.now())
    return new Uint8Array(0)
  })
  const connecting = network.transport('a').connect('b')
  await clock.advance(20)
  const connection = await connecting
  const startedAtMs = clock.now()
  const answers = Promise.all([100, 50].map((bytes) => connection.request(new Uint8Array(bytes))))
  await clock.advance(500)
  await answers
  t.strictSame(
    arrivedAtMs.map((atMs) => atMs - startedAtMs),
    [110, 160],
  )
})

t.test('what is sent can be drawn, with what was lost', async (t) => {
  const network = memoryNetwork()
  await network.transport('berlin').listen('berlin', echo)
  const connection = await network.transport('paris').connect('berlin')
  const inspection = network.inspect({
    label: ({ frame }) => (frame[0] === 0 ? undefined : `no. ${frame[0]}`),
  })
  await connection.request(Uint8Array.of(1))
  await connection.request(Uint8Array.of(0))
  network.block('paris', 'berlin')
  void connection.request(Uint8Array.of(2)).catch(() => undefined)
  inspection.stop()
  void connection.request(Uint8Array.of(3)).catch(() => undefined)
  t.equal(
    inspection.mermaid(),
    [
      'sequenceDiagram',
      '  participant h1 as paris',
      '  participant h2 as berlin',
      '  h1->>h2: no. 1',
      '  h2-->>h1: no. 1',
      '  h1-xh2: no. 2',
    ].join('\n'),
  )
  await connection.close()
})
