import assert from 'node:assert/strict'
import { isInstance } from '@quorate/base/internal'
import { aborted, echo, observed, rejectsWith, silence } from './harness.ts'
import type { Scenario } from './harness.ts'

/** Network faults, and how both ends of a connection handle them. */
export const faultScenarios: readonly Scenario[] = [
  {
    name: 'a broken connection rejects pending requests, aborts its handlers, and can be reopened',
    needs: 'faults',
    async run(harness) {
      const { faults } = harness.underTest
      const { handler, called } = observed((frame, context) =>
        frame[0] === 1 ? silence(frame, context) : echo(frame, context),
      )
      const { listener, connection } = await harness.pair(handler)
      const request = rejectsWith('TRANSPORT_DISCONNECTED', connection.request(Uint8Array.of(1)))
      const signal = await called
      await faults?.reset()
      // A network that does not report the reset by itself reports it at the next send.
      await assert.rejects(connection.request(Uint8Array.of(2)))
      await request
      await aborted(signal)
      assert.ok(isInstance(await connection.closed, Error))
      const again = await harness.connect(listener)
      assert.deepEqual([...(await again.request(Uint8Array.of(3)))], [3])
    },
  },
  {
    name: 'when all traffic is dropped, signals still end each wait, and close does not hang',
    needs: 'faults',
    async run(harness) {
      const { faults, transport } = harness.underTest
      const { listener, connection } = await harness.pair(echo)
      await connection.request(new Uint8Array(1))
      await faults?.silence()
      const reason = new Error('enough')
      const controller = new AbortController()
      const { signal } = controller
      const request = connection.request(new Uint8Array(1), { signal })
      const connecting = transport.connect(listener.address, { signal })
      const outcomes = Promise.allSettled([request, connecting])
      const draining = listener.drain({ signal })
      controller.abort(reason)
      for (const outcome of await outcomes) {
        assert.equal(outcome.status, 'rejected')
        // A draining listener refuses connections, so that error is acceptable too.
        if (outcome.reason !== reason) assert.equal(outcome.reason.code, 'TRANSPORT_REFUSED')
      }
      await draining
      await connection.close()
    },
  },
]
