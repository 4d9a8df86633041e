import { readFileSync, writeFileSync } from 'node:fs'
import { systemClock, systemRandom } from '@quorate/base'
import { handle, rpcClient, serveRpc, type Transport } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { firstStep, step, type WatchEvent } from '../../src/failover/watch.ts'
import { watchedPeers } from '../../src/failover/watched-peers.ts'
import { watchApi } from '../../src/protocol/watch-api.ts'

/** The action after the last of these events, each with its time. */
function after(...events: (readonly [nowMs: number, event: WatchEvent])[]) {
  return events.reduce(({ watch }, [nowMs, event]) => step(watch, { ...event, nowMs }), firstStep).action
}

const responded = (peerTimeoutMs: number | null = null) => ({ type: 'responded', peerTimeoutMs }) as const
const refused = { type: 'refused' } as const
const failed = { type: 'failed' } as const
const prompted = { type: 'prompted', prompt: 7 } as const
const waitOver = { type: 'wait-over' } as const

t.test(
  'a refusal is reported only after a response, and again only after 200 ms and a new attempt',
  async (t) => {
    t.match(after([0, refused]), { type: 'back-off' })
    const events = [
      [0, responded()],
      [1, refused],
      [2, prompted],
      [202, waitOver],
      [203, refused],
      [204, { type: 'report-ended' }],
      [210, waitOver],
      [211, refused],
    ] as const
    t.match(
      events.map((_, index) => after(...events.slice(0, index + 1))),
      [
        { type: 'ask', holdMs: 25_000 },
        { type: 'report', prompt: undefined },
        { type: 'wait', delayMs: 200 },
        { type: 'ask', holdMs: 0 },
        { type: 'report', prompt: 7 },
        { type: 'back-off' },
        { type: 'ask', holdMs: 0 },
        { type: 'back-off' },
      ],
    )
  },
)

t.test('a response ends a prompt', async (t) => {
  t.strictSame(
    after([0, responded()], [1, refused], [2, prompted], [202, waitOver], [203, responded()], [204, refused]),
    { type: 'report', prompt: undefined },
  )
})

t.test('a failed report is repeated only after another refusal', async (t) => {
  const events = [
    [0, responded()],
    [1, refused],
    [2, { type: 'report-failed' }],
    [9, waitOver],
  ] as const
  t.match([after(...events), after(...events, [10, refused])], [{ type: 'ask' }, { type: 'report' }])
})

t.test("other failures count only when the peer's timeout has passed, however soon they come", async (t) => {
  t.match(after([0, responded()], [1e9, failed]), { type: 'back-off' })
  t.match(after([0, responded(2_000)], [1_149, failed]), { type: 'back-off' })
  const first = [
    [0, responded(2_000)],
    [1_150, failed],
  ] as const
  t.match(after(...first), { type: 'report' })
  const second = [...first, [1_150, prompted], [1_350, waitOver]] as const
  t.match(
    [after(...second, [2_249, failed]), after(...second, [2_250, failed])],
    [{ type: 'back-off' }, { type: 'report', prompt: 7 }],
  )
})

t.test('a server watches the next eight unfenced shard servers, in a ring', async (t) => {
  const brokers = Array.from({ length: 14 }, (_, brokerId) => ({
    brokerId,
    brokerEpoch: 100 + brokerId,
    fenced: brokerId === 12,
    endPoints: [{ name: brokerId === 1 ? 'PLAINTEXT' : 'SHARDS', host: 'host', port: brokerId }],
  }))
  const peers = watchedPeers({ brokers } as never, 10)
  t.same(
    peers.map(({ peerId }) => peerId),
    [11, 13, 0, 2, 3, 4, 5, 6],
  )
  t.same(peers[0], { peerId: 11, peerEpoch: 111, address: 'host:11' })
})

t.test('WatchServer keeps its bytes', async (t) => {
  const inner = memoryNetwork().transport('host')
  const frames: string[] = []
  const transport: Transport = {
    connect: (address) => inner.connect(address),
    listen: (address, handler) =>
      inner.listen(address, async (frame, context) => {
        const response = await handler(frame, context)
        frames.push(...[frame, response].map((parts) => Buffer.concat([parts].flat()).toString('hex')))
        return response
      }),
  }
  const handlers = [handle(watchApi, () => ({ brokerEpoch: 40, peerTimeoutMs: 2_000 }))]
  await using listener = await serveRpc({ transport, address: 'host:1', handlers })
  await using client = rpcClient({
    clock: systemClock,
    random: systemRandom,
    transport,
    address: listener.address,
  })
  await client.request(watchApi, { holdMs: 250 })
  const file = `${import.meta.dirname}/../fixtures/1/watch-frames.txt`
  // The first exchange is that of the versions.
  const text = `${frames.slice(2).join('\n')}\n`
  if (process.env['REWRITE'] === '1') writeFileSync(file, text)
  t.equal(text, readFileSync(file, 'utf8'))
})
