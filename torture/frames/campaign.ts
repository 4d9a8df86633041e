import { once } from 'node:events'
import { connect } from 'node:net'
import { join } from 'node:path'
import { systemClock, systemRandom } from '@quorate/base'
import { seededRandom, type SeededRandom } from '@quorate/base/testing'
import { rpcTransport } from '@quorate/raft-rpc'
import { ask, nextMessage, startChild } from '@quorate/testkit'
import {
  type Connection,
  copyFrame,
  frameByteLength,
  rpcClient,
  scramLogin,
  type Transport,
} from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { frameKinds, makeFrame } from './make-frames.ts'
import { echoApi, encodeEcho, type ServerReport, user } from './protocol.ts'

/** What {@link fuzzFrames} does. */
export interface FuzzOptions {
  readonly count: number
  readonly seed: number
  /** Told after each round what has come of it so far: many frames take long. */
  readonly onRound?: (soFar: FuzzResult) => void
}

/** What came of it. */
export interface FuzzResult {
  readonly frames: number
  /** Frames that were answered, with a refusal or by a handler. */
  readonly answered: number
  /** Connections that the server closed. */
  readonly disconnected: number
  readonly crashes: number
  /** How much more memory the server needs than before. */
  readonly grownBytes: number
  /** Of a well-behaved client, while as many honest requests were sent, and while the others were. */
  readonly honestP99Ms: number
  readonly fuzzedP99Ms: number
  /** Requests of the well-behaved client that failed. */
  readonly failures: number
}

interface Watch {
  readonly requests: number
  readonly failures: number
  readonly p99Ms: number
}

const inFlight = 64
const rounds = 9
/** One frame in so many goes out as bytes that are no frame of the transport. */
const streamEvery = 500

/** Sends `count` frames that no honest peer sends, half of them to a listener that wants a login, some without one. */
export async function fuzzFrames({ count, seed, onRound }: FuzzOptions): Promise<FuzzResult> {
  const server = startChild(join(import.meta.dirname, 'server.ts'), [], ['--expose-gc'])
  let crashes = 0
  server.once('exit', () => (crashes += 1))
  const before = (await nextMessage(server)) as ServerReport
  const bystander = startChild(join(import.meta.dirname, 'bystander.ts'), [before.open])
  try {
    const random = seededRandom(seed)
    const samples = await honestFrames(before.open)
    const targets = [
      () => connection(before.open, false),
      () => connection(before.closed, false),
      () => connection(before.closed, true),
    ]
    // Honest requests that are as long, so that the other client is beside the same traffic.
    const lengths = seededRandom(seed)
    const honest = (): Uint8Array =>
      encodeEcho(makeFrame(lengths.pick(frameKinds), lengths, samples).byteLength)
    await send(targets[0]!, Math.min(count, 10_000), honest)
    const settled = (await ask(server)) as ServerReport
    await ask(bystander)

    let [frames, answered, disconnected, failures] = [0, 0, 0, 0]
    const p99Ms: Record<'honest' | 'fuzzed', number[]> = { honest: [], fuzzed: [] }
    const watch = async (beside: keyof typeof p99Ms): Promise<void> => {
      const seen = (await ask(bystander)) as Watch
      p99Ms[beside].push(seen.p99Ms)
      failures += seen.failures
    }
    const soFar = async (): Promise<FuzzResult> => {
      const { usedBytes } = (await ask(server)) as ServerReport
      const [honestP99Ms, fuzzedP99Ms] = [middle(p99Ms.honest), middle(p99Ms.fuzzed)]
      const grownBytes = usedBytes - settled.usedBytes
      return { frames, answered, disconnected, crashes, grownBytes, honestP99Ms, fuzzedP99Ms, failures }
    }
    // In turn, since a machine has other things to do now and then.
    for (let round = 0; round < rounds; round += 1) {
      const index = round % targets.length
      const share = Math.ceil(count / rounds)
      await send(targets[0]!, Math.ceil(share / 3), honest)
      await watch('honest')
      const result = await send(targets[index]!, share, (number) => {
        if (number % streamEvery === 0)
          void sendStream(index === 0 ? before.open : before.closed, random, samples)
        return makeFrame(random.pick(frameKinds), random, samples)
      })
      await watch('fuzzed')
      frames += share
      answered += result.answered
      disconnected += result.disconnected
      onRound?.(await soFar())
    }
    return await soFar()
  } finally {
    for (const child of [bystander, server]) if (child.connected) child.disconnect()
  }
}

function middle(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0
}

/** A bare connection, logged in or not. */
async function connection(address: string, logsIn: boolean): Promise<Connection> {
  if (!logsIn) return tcp().connect(address)
  const { transport, connected } = observed()
  const client = rpcClient({
    transport,
    address,
    clock: systemClock,
    random: systemRandom,
    credentials: scramLogin(user),
  })
  await client.request(echoApi, { text: '' })
  return connected()
}

/** What honest peers send: one frame of each request of the quorum, and one of a client, which is the last. */
async function honestFrames(address: string): Promise<readonly Uint8Array[]> {
  const { transport, frames } = observed()
  const connect = (): ReturnType<typeof rpcClient> =>
    rpcClient({ transport, address, clock: systemClock, random: systemRandom })
  const quorum = rpcTransport({ peers: new Map([[1, address]]), connect })
  const sender = { clusterId: 'fuzzed', epoch: 1 }
  const replica = { replicaId: 2, replicaDirectoryId: 'disk-2' }
  const candidate = { candidateId: 2, candidateDirectoryId: 'disk-2', voterId: 1, voterDirectoryId: 'disk-1' }
  const requests = [
    { type: 'vote', ...sender, ...candidate, lastEpoch: 0, endOffset: 0, preVote: true },
    { type: 'begin-quorum-epoch', ...sender, leaderId: 2, voterId: 1 },
    { type: 'end-quorum-epoch', ...sender, leaderId: 2, preferredSuccessors: [1] },
    { type: 'read-index', ...sender },
    {
      type: 'fetch-snapshot',
      ...sender,
      ...replica,
      snapshotId: { endOffset: 1, epoch: 1 },
      position: 0,
      maxBytes: 9,
    },
    {
      type: 'fetch',
      ...sender,
      ...replica,
      fetchOffset: 0,
      lastFetchedEpoch: 0,
      highWatermark: 0,
      maxWaitMs: 0,
      readRound: 0,
    },
  ] as const
  for (const request of requests) await quorum.request(1, request, { timeoutMs: 60_000 })
  const client = connect()
  await client.request(echoApi, { text: 'hello' })
  await Promise.all([quorum.close(), client.close()])
  return frames
}

/** A transport that shows what goes through it. */
export function observed(): { transport: Transport; frames: Uint8Array[]; connected: () => Connection } {
  const inner = tcp()
  const frames: Uint8Array[] = []
  let last: Connection | undefined
  return {
    frames,
    connected: () => last!,
    transport: {
      listen: (...given) => inner.listen(...given),
      async connect(address, options) {
        const made = await inner.connect(address, options)
        last = made
        return {
          remoteAddress: address,
          closed: made.closed,
          request(frame, requestOptions) {
            const copy = new Uint8Array(frameByteLength(frame))
            copyFrame(frame, copy)
            frames.push(copy)
            return made.request(frame, requestOptions)
          },
          close: () => made.close(),
          [Symbol.asyncDispose]: () => made.close(),
        }
      },
    },
  }
}

/** Sends `count` frames, some at a time, over one connection after the other. */
export async function send(
  open: () => Promise<Connection>,
  count: number,
  make: (number: number) => Uint8Array,
): Promise<{ readonly answered: number; readonly disconnected: number }> {
  const result = { sent: 0, answered: 0, disconnected: 0 }
  while (result.sent < count) {
    const current = await open()
    const worker = async (): Promise<void> => {
      while (result.sent < count) {
        result.sent += 1
        await current.request(make(result.sent))
        result.answered += 1
      }
    }
    const outcomes = await Promise.allSettled(Array.from({ length: inFlight }, worker))
    if (outcomes.some(({ status }) => status === 'rejected')) result.disconnected += 1
    await current.close()
  }
  return result
}

/** Sends bytes that are no frames of the transport: false lengths, unknown kinds, garbage before and after the preamble. */
async function sendStream(
  address: string,
  random: SeededRandom,
  samples: readonly Uint8Array[],
): Promise<void> {
  const socket = connect(Number(address.split(':')[1]), '127.0.0.1')
  socket.on('error', () => undefined)
  const preamble = random.chance(0.8) ? [0x51, 0x55, 0x4f, 0x52, 0, 1, 0, 0] : []
  const header = Buffer.alloc(9)
  header.writeUInt32BE(random.pick([0, 4, 5, 100, 300_000, 0x0100_0000, 0xffff_ffff]))
  header.writeUInt8(random.upTo(8), 4)
  header.writeUInt32BE(random.upTo(5), 5)
  socket.end(Buffer.concat([Buffer.from(preamble), header, makeFrame('mutated', random, samples)]))
  socket.resume()
  await once(socket, 'close')
}
