import { transportConformance } from '@quorate/transport/conformance'
import type { TransportUnderTest } from '@quorate/transport/conformance'
import t from 'tap'
import { memoryNetwork } from '../src/index.ts'

const enforced = 256 * 1024

function stating(stated: number | undefined): TransportUnderTest {
  const inner = memoryNetwork({ maxFrameBytes: enforced }).transport()
  let addresses = 0
  return {
    transport: {
      maxFrameBytes: stated,
      listen: (...given) => inner.listen(...given),
      connect: (...given) => inner.connect(...given),
    },
    maxFrameBytes: enforced,
    address: () => `address-${++addresses}`,
    teardown: () => undefined,
  }
}

/** The names of the conformance tests that fail. */
async function failures(stated: number | undefined): Promise<string[]> {
  const tests = new Map<string, () => Promise<void>>()
  transportConformance({ test: (name, run) => tests.set(name, run), create: () => stating(stated) })
  const failed: string[] = []
  for (const [name, run] of tests) await run().catch(() => failed.push(name))
  return failed.map((name) => name.replace('if the transport states a frame limit, ', ''))
}

t.test('the conformance suite passes a transport that states its limit, or none', async (t) => {
  t.same(await failures(enforced), [])
  t.same(await failures(undefined), [])
})

t.test('the conformance suite fails a transport that overstates its limit by one byte', async (t) => {
  t.same(await failures(enforced + 1), [
    'a request of exactly that size arrives intact',
    'a response of exactly that size arrives intact',
  ])
})

t.test(
  'the conformance suite fails a transport that does not enforce the limit that it states',
  async (t) => {
    t.same(await failures(enforced - 1), [
      'a larger request is refused, whole or in pieces',
      'a larger response closes the connection',
    ])
  },
)

t.test('the conformance suite fails a limit that is not a positive integer', async (t) => {
  for (const stated of [0, 0.5, NaN, Infinity]) t.equal((await failures(stated)).length, 4, String(stated))
})
