import { systemClock, systemRandom } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import type { RaftRequest, RaftResponse, RaftTransport } from '@quorate/raft'
import { rpcTransport } from '@quorate/raft-rpc'
import { drawText } from '@quorate/testkit'
import { rpcClient, serveRpc, type Transport } from '@quorate/transport'
import { gateLimits } from '@quorate/transport/internal'
import { memoryNetwork } from '@quorate/transport-memory'
import { tcp } from '@quorate/transport-tcp'
import t from 'tap'
import { flaggedPairs, messagePairs } from '../../packages/raft/src/conformance/messages.ts'
import { messageFaults } from '../../packages/sim/src/faults/message-faults.ts'
import { loopback } from '../../packages/sim/src/machine/loopback.ts'
import { networkTransport } from '../../packages/sim/src/machine/network-transport.ts'
import { SimulatedNetwork } from '../../packages/sim/src/machine/network.ts'
import type { NodeClock } from '../../packages/sim/src/machine/node-clock.ts'
import { Streams } from '../../packages/sim/src/machine/streams.ts'
import type { VirtualTime } from '../../packages/sim/src/machine/virtual-time.ts'
import { noReach } from '../../packages/sim/src/reach.ts'
import { compare, drawBytes, hastyClock } from './compare.ts'

const nothing = () => undefined
const time = hastyClock as unknown as VirtualTime
const newClock = () => ({ ...hastyClock, enter: (action: () => void) => action() }) as NodeClock

/** Returns a function that opens a channel of a new process on a network without faults. */
function simulatedNetwork() {
  const network = new SimulatedNetwork({
    time,
    random: seededRandom(1),
    reach: noReach(),
    faults: messageFaults({ minDelayMs: 1, maxDelayMs: 2 }),
    onLost: nothing,
  })
  return <Request, Response>(id: number) => network.channel<Request, Response>(id, newClock(), 'test')
}

/** A server that responds with each frame reversed, and a connection to it. */
async function connected(server: Transport, client: Transport, address: string) {
  const listener = await server.listen(address, async (frame) => frame.toReversed())
  return { listener, connection: await client.connect(listener.address) }
}

const channelOf = simulatedNetwork()
const [memory, direct] = [memoryNetwork(), loopback()]
const simulated = (id: number) => networkTransport(channelOf(id), hastyClock, nothing)
const streams = new Streams(time, {
  latencyMs: 1,
  downBytesPerMs: 1e6,
  upBytesPerMs: 1e6,
  queuesAt: () => ({ kind: 'socket', limits: gateLimits, maxWriteQueueBytes: 1e8, maxBufferedBytes: 1e8 }),
  onQueued: nothing,
})

for (const [name, model] of Object.entries({
  "the simulator's network": () => connected(simulated(1), simulated(2), '1'),
  "the simulator's stream": () =>
    connected(streams.transport(1, newClock()), streams.transport(2, newClock()), 'server'),
  "the simulator's loopback": () => connected(direct, direct, 'server'),
  'the memory transport': () => connected(memory.transport(), memory.transport(), 'server'),
}))
  t.test(`${name} carries frames as TCP does`, (t) =>
    compare(t, {
      real: () => connected(tcp(), tcp(), '127.0.0.1:0'),
      model,
      async stop({ connection, listener }) {
        await connection.close()
        await t.rejects(connection.request(Uint8Array.of(1)), { code: 'TRANSPORT_CLOSED' })
        await listener.close()
      },
      starts: 3,
      calls: 15,
      draw(random) {
        const part = () => drawBytes(random, random.chance(0.05) ? 100_000 : 300)
        const frames = Array.from({ length: 1 + random.upTo(3) }, () =>
          random.chance(0.5) ? part() : [part(), part()],
        )
        return [frames, ({ connection }) => Promise.all(frames.map((frame) => connection.request(frame)))]
      },
    }),
  )

/** `message` with other ids, endpoints and payloads, each within Raft's limits. */
function redrawn<Message>(random: SeededRandom, message: Message, field = ''): Message {
  if (message instanceof Uint8Array) return drawBytes(random, 1_000, 1) as Message
  if (typeof message === 'string' && field.endsWith('Id')) return drawText(random, 64, 1) as Message
  if (field === 'leaderEndpoints') return { [drawText(random, 64, 1)]: drawText(random, 255, 1) } as Message
  if (Array.isArray(message)) return message.map((item: unknown) => redrawn(random, item)) as Message
  if (typeof message !== 'object' || message === null) return message
  const fields = Object.entries(message).map(([name, value]) => [name, redrawn(random, value, name)])
  return Object.fromEntries(fields) as Message
}

interface Nodes {
  readonly first: Pick<RaftTransport, 'request'>
  readonly second: Pick<RaftTransport, 'serve'>
  readonly close?: () => Promise<void>
}

async function overTcp(): Promise<Nodes> {
  const transport = tcp()
  const connect = (address: string) =>
    rpcClient({ transport, address, clock: systemClock, random: systemRandom })
  const second = rpcTransport({ peers: new Map(), connect })
  const server = await serveRpc({ transport, address: '127.0.0.1:0', handlers: [...second.handlers] })
  const first = rpcTransport({ peers: new Map([[2, server.address]]), connect })
  const close = async () => {
    for (const part of [first, second, server]) await part.close()
  }
  return { first, second, close }
}

// The simulator passes these messages as objects, without an encoding.
t.test("the simulator's network carries Raft's messages as RPC over TCP does", (t) => {
  const open = simulatedNetwork()<RaftRequest, RaftResponse>
  return compare<Nodes>(t, {
    real: overTcp,
    model: () => ({ first: open(1), second: open(2) }),
    stop: (nodes) => nodes.close?.(),
    starts: 3,
    draw(random) {
      const { request, response } = redrawn(random, random.pick([...messagePairs, ...flaggedPairs]))
      const exchange = async ({ first, second }: Nodes) => {
        const received: RaftRequest[] = []
        const stop = second.serve(async (message) => (received.push(message), response))
        return [await first.request(2, request, { timeoutMs: 60_000 }).finally(stop), received]
      }
      return [request, exchange]
    },
  })
})
