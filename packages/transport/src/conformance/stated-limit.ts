import assert from 'node:assert/strict'
import { echo, pattern, rejectsWith } from './harness.ts'
import type { Harness, Scenario } from './harness.ts'

/** `Transport.maxFrameBytes`. Upper layers fill frames up to it, so a transport that overstates it stalls their transfers. */
export const statedLimitScenarios: readonly Scenario[] = [
  ifStated('a request of exactly that size arrives intact', async (harness, limit) => {
    const request = pattern(limit)
    const { connection } = await harness.pair(async (frame) => Uint8Array.of(isEqual(frame, request) ? 1 : 0))
    assert.deepEqual([...(await connection.request(request))], [1])
  }),
  ifStated('a response of exactly that size arrives intact', async (harness, limit) => {
    const { connection } = await harness.pair(async () => pattern(limit))
    assert.ok(isEqual(await connection.request(new Uint8Array(1)), pattern(limit)))
  }),
  ifStated('a larger request is refused, whole or in pieces', async (harness, limit) => {
    const { connection } = await harness.pair(echo)
    for (const request of [new Uint8Array(limit + 1), [new Uint8Array(limit), new Uint8Array(1)]])
      await rejectsWith('TRANSPORT_FRAME_TOO_LARGE', connection.request(request))
    await connection.request(new Uint8Array(1))
  }),
  ifStated('a larger response closes the connection', async (harness, limit) => {
    const { connection } = await harness.pair(async () => new Uint8Array(limit + 1))
    await rejectsWith('TRANSPORT_DISCONNECTED', connection.request(new Uint8Array(1)))
  }),
]

/** The transport does not exist yet when scenarios are registered, so one that states no limit passes instead of being skipped. */
function ifStated(rule: string, check: (harness: Harness, limit: number) => Promise<void>): Scenario {
  return {
    name: `if the transport states a frame limit, ${rule}`,
    async run(harness) {
      const limit = harness.underTest.transport.maxFrameBytes
      if (limit === undefined) return
      assert.ok(
        Number.isSafeInteger(limit) && limit > 0,
        `maxFrameBytes must be a positive integer, not ${limit}`,
      )
      await check(harness, limit)
    },
  }
}

function isEqual(one: Uint8Array, other: Uint8Array): boolean {
  return Buffer.compare(one, other) === 0
}
