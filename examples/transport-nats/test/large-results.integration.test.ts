import { connect, type NatsConnection } from '@nats-io/transport-node'
import { until } from '@quorate/testkit'
import { findNats, notInstalled, startNats } from '@quorate/testkit/nats'
import { FrameKind } from '@quorate/transport'
import t from 'tap'
import { burstsOfLargeResults } from '../../../packages/store/test/support/large-results.ts'
import { natsLink } from '../src/nats-link.ts'
import { openNatsTransport } from '../src/nats-transport.ts'

const skip = findNats() === undefined && notInstalled

t.test('large results wait for room', { skip }, async (t) => {
  await using server = await startNats()
  await using ofNode = await openNatsTransport({ servers: server.address, name: 'one' })
  await using ofClient = await openNatsTransport({ servers: server.address })
  await burstsOfLargeResults(t, { 1: 'one' }, ofNode, ofClient, { calls: 1_000, bytes: 100_000 })
})

t.test('the queue of a link drains without further messages', { skip }, async (t) => {
  await using server = await startNats()
  const nats: NatsConnection = await connect({ servers: server.address })
  nats.subscribe('other', { callback: () => undefined })
  const limits = { maxFrameBytes: 100_000, maxWriteQueueBytes: 150_000 }
  const link = natsLink(nats, { ...limits, remoteAddress: 'other', own: 'own', other: 'other' })
  t.teardown(() => link.close().then(() => nats.close()))
  const send = () => link.send(FrameKind.request, 1, new Uint8Array(100_000))
  send()
  t.throws(send, { code: 'TRANSPORT_OVERLOADED' })
  await until(
    () =>
      Promise.resolve()
        .then(send)
        .then(
          () => true,
          () => false,
        ),
    { timeoutMs: 10_000 },
  )
})
