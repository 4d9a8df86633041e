import assert from 'node:assert/strict'
import { isInstance } from '@quorate/base/internal'
import type { Peer, RequestHandler } from '../transport.ts'
import { echo, rejectsWith } from './harness.ts'
import type { Scenario } from './harness.ts'

/** The peer object that a handler receives. */
export const peerScenarios: readonly Scenario[] = [
  {
    name: 'a handler receives the remote address',
    async run(harness) {
      const { connection } = await harness.pair(async (_, { peer }) => Buffer.from(peer.remoteAddress))
      const answer = await connection.request(new Uint8Array(1))
      assert.ok(answer.byteLength > 0)
    },
  },
  {
    name: 'each connection has its own peer object',
    async run(harness) {
      const peers: Peer[] = []
      const listener = await harness.listen(remember(peers))
      const [one, other] = [await harness.connect(listener), await harness.connect(listener)]
      for (const connection of [one, one, other]) await connection.request(new Uint8Array(1))
      assert.equal(peers[0], peers[1])
      assert.notEqual(peers[0], peers[2])
    },
  },
  {
    name: 'a handler can disconnect its peer, and no other',
    async run(harness) {
      const { listener, connection } = await harness.pair(async (frame, { peer }) => {
        if (frame[0] === 1) peer.disconnect(new Error('not welcome'))
        return frame
      })
      const bystander = await harness.connect(listener)
      await rejectsWith('TRANSPORT_DISCONNECTED', connection.request(Uint8Array.of(1)))
      assert.ok(isInstance(await connection.closed, Error))
      await bystander.request(Uint8Array.of(2))
    },
  },
  {
    name: 'an untrusted peer is disconnected for a frame over maxStrangerFrameBytes, before its handler is called',
    async run(harness) {
      let calls = 0
      const listener = await harness.listen(
        async (frame) => {
          calls++
          return frame
        },
        { maxStrangerFrameBytes: 100 },
      )
      const connection = await harness.connect(listener)
      await connection.request(new Uint8Array(100))
      await rejectsWith('TRANSPORT_DISCONNECTED', connection.request(new Uint8Array(101)))
      assert.equal(calls, 1)
    },
  },
  {
    name: 'a trusted peer may send frames up to the full limit, which always applies to responses',
    async run(harness) {
      const { maxFrameBytes } = harness.underTest
      const listener = await harness.listen(
        async (frame, { peer }) => {
          peer.trust()
          return frame.byteLength === 1 ? new Uint8Array(maxFrameBytes) : echo(frame, never(peer))
        },
        { maxStrangerFrameBytes: 100 },
      )
      const connection = await harness.connect(listener)
      assert.equal((await connection.request(new Uint8Array(1))).byteLength, maxFrameBytes)
      assert.equal((await connection.request(new Uint8Array(maxFrameBytes))).byteLength, maxFrameBytes)
    },
  },
  {
    name: 'both sides receive the authenticated identity of the other',
    needs: 'identity',
    async run(harness) {
      const peers: Peer[] = []
      const listener = await harness.listen(remember(peers))
      const connection = await harness.connect(listener)
      await connection.request(new Uint8Array(1))
      assert.ok(peers[0]?.identity?.subject, 'the handler knows the identity of the client')
      assert.ok(connection.identity?.subject, 'the client knows the identity of the server')
    },
  },
]

function remember(peers: Peer[]): RequestHandler {
  return async (frame, { peer }) => {
    peers.push(peer)
    return frame
  }
}

const never = (peer: Peer) => ({ peer, signal: new AbortController().signal })
