import t from 'tap'
import { TransferPace } from '../src/transfer-pace.ts'

const limits = { maxBytes: 1_048_576, timeoutMs: 1_000 }

/** Pulls `count` pieces over a link. @returns the number of timeouts */
function pull(pace: TransferPace, count: number, bytesPerMs: number, latencyMs = 0): number {
  let timeouts = 0
  for (let piece = 0; piece < count; piece += 1) {
    const elapsedMs = latencyMs + pace.maxBytes / bytesPerMs
    if (elapsedMs <= pace.timeoutMs) pace.received(pace.maxBytes, elapsedMs)
    else {
      pace.timedOut()
      timeouts += 1
    }
  }
  return timeouts
}

t.test('on a fast link, the fourth piece has the largest size', async (t) => {
  const pace = new TransferPace(limits)
  pull(pace, 3, 100_000)
  t.equal(pace.maxBytes, limits.maxBytes)
  t.equal(pace.timeoutMs, limits.timeoutMs)
})

t.test('on a slow link, a piece takes a quarter of the timeout, and none times out', async (t) => {
  const pace = new TransferPace(limits)
  t.equal(pull(pace, 10, 20), 0)
  t.ok(pace.maxBytes <= 14_000, 'at most 70%, until a small response shows the latency')
  pace.received(0, 0)
  t.equal(pull(pace, 10, 20), 0)
  t.equal(pace.maxBytes, 5_000)
})

t.test('the size falls after one timeout, and grows again when the link recovers', async (t) => {
  const pace = new TransferPace(limits)
  pull(pace, 5, 100_000)
  t.equal(pull(pace, 10, 20), 1)
  pull(pace, 4, 100_000)
  t.equal(pace.maxBytes, limits.maxBytes)
})

t.test('a high latency does not keep the size small, even if it rises later', async (t) => {
  const pace = new TransferPace(limits)
  pace.received(100, 1)
  t.equal(pull(pace, 30, 100_000, 400), 0)
  t.equal(pace.maxBytes, limits.maxBytes)
})

for (const latencyMs of [550, 700, 850])
  t.test(
    `a round trip of ${latencyMs} ms does not keep the size small, even if it was short before`,
    async (t) => {
      for (const [firstMs, count] of [
        [latencyMs, 12],
        [1, 70],
      ] as const) {
        const pace = new TransferPace({ ...limits, firstBytes: 4_096 })
        pace.received(100, firstMs)
        t.equal(pull(pace, count, 100_000, latencyMs), 0)
        t.equal(pace.maxBytes, limits.maxBytes)
      }
    },
  )

t.test(
  'a link that is too slow for the smallest size to be quick is not taken for a distant one',
  async (t) => {
    const pace = new TransferPace({ ...limits, firstBytes: 1_024 })
    t.equal(pull(pace, 200, 1.5), 0)
  },
)

t.test('a transfer that restarts still knows the latency', async (t) => {
  const pace = new TransferPace(limits)
  pace.received(100, 400)
  pull(pace, 10, 100_000, 400)
  pace.restart(16_384)
  t.equal(pace.maxBytes, 16_384)
  pull(pace, 1, 100_000, 400)
  t.ok(pace.maxBytes > 16_384)
})

t.test('one of few transfers from a far peer has the largest size after two pieces', async (t) => {
  const sizeAfter = (latencyMs: number, bytesPerMs: number): number => {
    const pace = new TransferPace({ ...limits, firstBytes: 4_096 })
    for (const ms of [1, latencyMs, latencyMs, latencyMs]) pace.received(100, ms, true)
    for (let piece = 0; piece < 2; piece += 1)
      pace.received(pace.maxBytes, latencyMs + pace.maxBytes / bytesPerMs, true)
    return pace.maxBytes
  }
  for (const latencyMs of [100, 450, 850]) t.equal(sizeAfter(latencyMs, 100_000), limits.maxBytes)
  t.ok(sizeAfter(200, 100) <= 20_100, 'on a slow link, the bytes take a quarter of the remaining time')
  t.equal(sizeAfter(1, 100_000), 65_536, 'steps to a near peer are cheap')
})

t.test('small responses leave the size as it is', async (t) => {
  const pace = new TransferPace(limits)
  const { maxBytes } = pace
  for (const elapsedMs of [0, 900, 3]) pace.received(100, elapsedMs)
  t.equal(pace.maxBytes, maxBytes)
})

t.test('a slow response lowers the size, even if it was far below it', async (t) => {
  const pace = new TransferPace(limits)
  pull(pace, 5, 100_000)
  pace.received(100_000, 500)
  t.equal(Math.round(pace.maxBytes / 1_000), 50)
})

t.test('the timeout grows until an item that cannot be divided arrives, and then returns', async (t) => {
  const pace = new TransferPace(limits)
  const timeouts = Array.from({ length: 9 }, () => {
    pace.timedOut()
    return pace.timeoutMs / 1_000
  })
  t.same(timeouts, [1, 2, 4, 8, 16, 32, 64, 64, 64])
  pull(pace, 6, 100_000)
  t.equal(pace.timeoutMs, limits.timeoutMs)
})

t.test('a limit below the smallest size is kept', async (t) => {
  const pace = new TransferPace({ ...limits, maxBytes: 20 })
  pace.timedOut()
  t.equal(pace.maxBytes, 20)
})

t.test(
  'items of any size reach the largest size at any distance, without a small response first',
  async (t) => {
    for (const latencyMs of [1, 135, 200, 250, 300, 450, 850])
      for (const itemBytes of [700, 2_000, 2_100, 30_000]) {
        const pace = new TransferPace({ ...limits, firstBytes: 4_096 })
        for (let piece = 0; piece < (latencyMs <= 300 ? 9 : 20); piece += 1)
          pace.received(Math.floor(pace.maxBytes / itemBytes) * itemBytes || pace.maxBytes, latencyMs)
        t.equal(pace.maxBytes, limits.maxBytes, `${itemBytes} bytes at ${latencyMs} ms`)
      }
  },
)

/** The factor by which a piece of `bytes` changes the size, after small responses that took `smallMs`. */
function growth(smallMs: readonly number[], bytes: number, elapsedMs: number, isOneOfFew = false): number {
  const pace = new TransferPace({ ...limits, maxBytes: Infinity, firstBytes: bytes, fleetSamples: 32 })
  for (const ms of smallMs) pace.received(100, ms, isOneOfFew)
  pace.received(bytes, elapsedMs, isOneOfFew)
  return pace.maxBytes / bytes
}

t.test('each rule limits the growth', async (t) => {
  t.equal(growth([], 10_000, 250, true), 2.8, 'before a small response')
  t.equal(growth([], 10_000, 500), 0.5, 'a slow first piece is not taken for latency')
  t.equal(growth([], 2_000, 500), 2, 'after a small response')
  t.equal(growth([200], 10_000, 200, true), 16, 'one of few, and far')
  t.equal(growth([1], 131_072, 1, true), 16, 'one of few, and large')
  t.equal(growth([200, 212.5], 10_000, 200, true), 8, 'with jitter')
  t.equal(growth([200], 10_000, 200), 3.5, 'in a fleet')
  t.equal(growth([400], 10_000, 400), 3, 'in a far fleet')
  t.equal(growth([600], 10_000, 600), 4, 'beyond half the timeout')
  t.equal(growth([600, 600], 10_000, 500), 1, 'a queue has changed')
})

t.test('the latency rises only after 3 slow small responses, or 32 in a fleet', async (t) => {
  const after = (count: number, isOneOfFew: boolean) =>
    growth([0, ...Array.from({ length: count }, () => 500)], 10_000, 500, isOneOfFew)
  t.same([after(2, true), after(3, true)], [0.5, 16])
  t.same([after(31, false), after(32, false)], [0.5, 3])
})

t.test('by default, items that cannot be divided do not crawl after the latency has risen', async (t) => {
  const pace = new TransferPace(limits)
  for (const ms of [1, 260, 260, 260]) pace.received(100, ms)
  for (let piece = 0; piece < 5; piece += 1) pace.received(Math.max(4_000, pace.maxBytes), 260)
  t.equal(pace.maxBytes, limits.maxBytes)
})

t.test('a size that has grown faster than usual is not kept after the transfer', async (t) => {
  const pace = new TransferPace({ ...limits, quickBytes: 1_048_576 })
  pace.received(16_384, 1)
  t.equal(pace.maxBytes, 131_072)
  pace.received(100, 1)
  t.equal(pace.maxBytes, 65_536)
})

t.test('beyond `quickBytes`, the size grows fourfold', async (t) => {
  const pace = new TransferPace({ maxBytes: 4_194_304, timeoutMs: 2_000, quickBytes: 98_304 })
  const sizes = [1, 2].map(() => (pace.received(pace.maxBytes, 1), pace.maxBytes))
  t.same(sizes, [98_304, 393_216])
})

t.test('a first response that included connecting does not lower the size', async (t) => {
  const pace = new TransferPace({ ...limits, timeoutMs: 2_000 })
  pace.received(18, 1_200)
  pace.received(16_384, 300)
  t.equal(pace.maxBytes, 65_536)
})
