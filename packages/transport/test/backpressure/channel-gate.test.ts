import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { ChannelGate } from '../../src/backpressure/channel-gate.ts'
import { gateLimits } from '../../src/backpressure/limits.ts'
import { ResponseTurns } from '../../src/backpressure/response-turns.ts'

const { maxChannelWaiting } = gateLimits
const { signal } = new AbortController()

function gateOf(queuedBytes: () => number, maxWriteQueueBytes = 32_000, sentBytes = () => 0) {
  const clock = manualClock()
  const link = {
    ended: false,
    reasons: [] as Error[],
    fail: (reason: Error) => void link.reasons.push(reason),
  }
  const gate = new ChannelGate({ queuedBytes, sentBytes, maxWriteQueueBytes, link, clock })
  /** The milliseconds that a response waits. */
  const waitMs = async () => {
    const startMs = clock.now()
    return clock.settle(gate.wait(() => clock.now() - startMs, signal))
  }
  return { gate, link, clock, waitMs }
}

t.test(
  'a count that never falls delays one response, and each rise delays one more, three times at most',
  async (t) => {
    let bytes = 0
    const { waitMs } = gateOf(() => bytes)
    const waits = []
    for (bytes of [1_000, 1_001, 1_001, 10_000, 10_000, 30_000, 30_000, 31_999]) waits.push(await waitMs())
    t.same(waits, [0, 50, 0, 500, 0, 2_000, 0, 0])
  },
)

t.test('a burst may also queue what is in flight, and no more', async (t) => {
  const link = { leftMs: (sentMs: number) => sentMs, messageMs: 1 }
  const sent: number[] = []
  const queuedBytes = () => 100_000 * sent.filter((ms) => link.leftMs(ms) > clock.now()).length
  const { gate, clock } = gateOf(queuedBytes, 2 ** 26, () => 100_000 * sent.length)
  const burst = async (changes: Partial<typeof link>) => {
    Object.assign(link, changes)
    const startMs = clock.now()
    let most = 0
    const send = () => {
      sent.push(Math.max(sent.at(-1) ?? 0, clock.now()) + link.messageMs)
      most = Math.max(most, queuedBytes())
    }
    t.ok(gate.isOpen)
    await clock.settle(Promise.all(Array.from({ length: 300 }, () => gate.wait(send, signal))))
    const tookMs = link.leftMs(sent.at(-1)!) - startMs
    await clock.advance(1_000)
    return { tookMs, most }
  }
  const distant = await burst({ leftMs: (ms) => ms + 40 })
  t.ok(distant.tookMs < 340 + 40 && distant.most < 7e6, JSON.stringify(distant))
  t.same(await burst({ leftMs: (ms) => ms, messageMs: 20 }), { tookMs: 6_000, most: 2_100_000 })
  const polled = await burst({ leftMs: (ms) => 30 * Math.ceil(ms / 30), messageMs: 0.01 })
  t.ok(polled.tookMs <= 9 * 30, JSON.stringify(polled))
})

t.test('a queue that shrinks slowly keeps its limit', async (t) => {
  const { waitMs, clock } = gateOf(() => 2_000 - Math.floor(clock.now() / 40) * 10)
  t.equal(await waitMs(), 4_000)
})

t.test(
  'small results fill three quarters of the queue without a wait, even before it counts them',
  async (t) => {
    let queuedBytes = 0
    const { gate, clock } = gateOf(() => queuedBytes, 64_000_000)
    let built = 0
    for (; gate.isOpen && built < 20_000; built++) gate.count(4_000)
    t.equal(built, 12_000)
    queuedBytes = 48_000_000
    await clock.advance(1)
    t.notOk(gate.isOpen)
    queuedBytes = 40_000_000
    t.ok(gate.isOpen)
    gate.count(100_000)
    t.notOk(gate.isOpen, 'the request after a large result waits')
  },
)

t.test('a result that does not fit beside a short queue waits for it, ahead of the others', async (t) => {
  const { gate, clock } = gateOf(() => Math.max(0, 15_000 - 100 * clock.now()))
  t.equal(gate.roomFor(16_000), undefined)
  const order: string[] = []
  const held = gate.roomFor(20_000)!.then(() => order.push(`held until ${clock.now()}`))
  await clock.settle(Promise.all([held, gate.wait(() => order.push('next'), signal)]))
  t.same(order, ['held until 90', 'next'])
})

t.test('large results that fit beside other traffic wait briefly, and later bursts still wait', async (t) => {
  let queuedBytes = 900
  const { gate, clock, waitMs } = gateOf(() => queuedBytes)
  const heldMs = async (bytes: number) => {
    const startMs = clock.now()
    return clock.settle(gate.roomFor(bytes)!.then(() => clock.now() - startMs))
  }
  t.same([await heldMs(30_500), await heldMs(30_500)], [51, 51])
  const waits = []
  for (queuedBytes of [1_001, 10_000]) waits.push(await waitMs())
  t.same(waits, [50, 500], 'no step was used up')
  t.equal(await heldMs(20_000), 51, 'the longer patience of a later step does not apply to each result')
})

t.test(
  'a large result that does not fit beside a count that stands still waits through every step',
  async (t) => {
    const { gate, clock } = gateOf(() => 2_000)
    t.equal(await clock.settle(gate.roomFor(30_500)!.then(() => clock.now())), 2_551)
  },
)

t.test('a count that throws closes the link', async (t) => {
  const error = new Error('no socket')
  let calls = 0
  const { gate, link, clock } = gateOf(() => {
    if (calls++ > 0) throw error
    return 20_000
  })
  t.ok(gate.isBlocked)
  await clock.advance(1)
  t.same(link.reasons, [error])
})

t.test("waiting requests use up the server's limit only for the connection that has too many", async (t) => {
  const turns = new ResponseTurns()
  const [flooded, other] = [gateOf(() => 20_000).gate, gateOf(() => 0).gate]
  const waitAt = (count: number) =>
    Array.from({ length: count }, () => flooded.wait(() => undefined, new AbortController().signal))
  void waitAt(1)
  for (const gate of [flooded, other]) gate.join(turns)
  t.same([flooded.waitingAtListener, other.waitingAtListener], [1, 1])
  void waitAt(maxChannelWaiting - 1)
  t.same([flooded.waitingAtListener, other.waitingAtListener], [0, maxChannelWaiting])
})

t.test("clients that each keep their default limit on requests do not use up the server's", async (t) => {
  const turns = new ResponseTurns()
  const gates = [gateOf(() => 20_000).gate, gateOf(() => 20_000).gate]
  for (const gate of gates) {
    gate.join(turns)
    for (let count = 0; count < 10_000; count++) void gate.wait(() => undefined, new AbortController().signal)
  }
  for (const gate of gates) t.equal(gate.waitingAtListener, 20_000)
})

t.test('new requests for small results do not starve those that wait', async (t) => {
  let queuedBytes = 25_000
  const { gate } = gateOf(() => queuedBytes)
  gate.count(100)
  void gate.wait(() => undefined, signal)
  queuedBytes = 20_000
  t.notOk(gate.isOpen)
})
