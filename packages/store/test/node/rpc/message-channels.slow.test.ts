// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import {
  AcceptedConnections,
  AnsweringEnd,
  MessageLink,
  RequestingEnd,
  type RequestHandler,
  type Transport,
} from '@quorate/transport'
import { silentLogger } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, openStore } from '../../../src/index.ts'
import { burstsOfLargeResults } from '../../support/large-results.ts'

const mebibyte = 2 ** 20
const peers = { 1: 'one' }
const text = command({}, { bytes: z.int() }, (_, { bytes }) => 'x'.repeat(bytes))

/** A transport that carries one response each millisecond, unless it is paused. `countOf` turns a true count into the reported one. */
function channels(countOf = (queued: number, _sent: number) => queued, maxWriteQueueBytes = 4 * mebibyte) {
  const state = { isPaused: false, mostBytes: 0 }
  const limits = { maxFrameBytes: mebibyte, maxWriteQueueBytes }
  const accepted = new AcceptedConnections()
  let handler: RequestHandler
  const close = () => accepted.close()
  const transport: Transport = {
    maxFrameBytes: mebibyte,
    async listen(address, given) {
      handler = given
      return { address, close, drain: close, [Symbol.asyncDispose]: close }
    },
    async connect(remoteAddress) {
      let [queued, sent, carried] = [0, 0, Promise.resolve()]
      const end = () => queueMicrotask(() => [near, far].forEach((link) => link.closed()))
      const send = (message: Uint8Array) => {
        sent += message.length
        state.mostBytes = Math.max(state.mostBytes, (queued += message.length))
        carried = carried.then(async () => {
          do await sleep(1)
          while (state.isPaused && !far.ended)
          queued -= message.length
          near.arrived(message)
        })
      }
      const toFar = (message: Uint8Array) => queueMicrotask(() => far.arrived(message))
      const near: MessageLink = new MessageLink({ remoteAddress, send: toFar, end }, limits)
      const queuedBytes = () => countOf(queued, sent)
      const far: MessageLink = new MessageLink({ remoteAddress: 'client', send, queuedBytes, end }, limits)
      const [requesting, answering] = [new RequestingEnd(near, 10_000), new AnsweringEnd(far, handler)]
      near.connect(requesting)
      far.connect(answering)
      accepted.add(answering)
      return requesting
    },
  }
  return { transport, state }
}

for (const [kind, countOf] of Object.entries({
  exact: undefined,
  'falls only with further messages': (queued: number, sent: number) => Math.max(queued, sent % mebibyte),
  'includes the traffic of others': (queued: number) => queued + mebibyte,
}))
  for (const bytes of [50_000, 100_000])
    t.test(
      `results of ${bytes} bytes wait for room, and arrive at the channel's pace, if its count is: ${kind}`,
      async (t) => {
        const { transport } = channels(countOf)
        const startMs = performance.now()
        await burstsOfLargeResults(t, peers, transport, transport, { calls: 200, bytes })
        t.ok(performance.now() - startMs < 3_000)
      },
    )

t.test(
  'a client that pauses for 2 s gets its results, and one that stops is closed with a warning',
  async (t) => {
    const { transport, state } = channels()
    const warnings: string[] = []
    const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) }
    const shared = { peers, transport, commandTimeoutMs: 20_000 }
    await using _node = await openStore({ text }, { ...shared, id: 1, path: t.testdir(), logger })
    await using client = connectStore({ text }, { ...shared, logger: silentLogger })
    await client.execute.text({ bytes: 1 })
    const burst = async (pauseMs: number) => {
      state.isPaused = true
      const calls = Promise.allSettled(Array.from({ length: 200 }, () => client.read.text({ bytes: 50_000 })))
      await sleep(pauseMs)
      state.isPaused = false
      return new Set((await calls).map(({ status }) => status))
    }
    t.same(await burst(2_000), new Set(['fulfilled']))
    t.same(warnings, [])
    t.ok((await burst(12_000)).has('rejected'))
    t.same(warnings, ['a connection was closed because its send queue is full'])
  },
)

t.test('a count that stays high after a pause fails no call with the default timeout', async (t) => {
  let [lastSent, lastQueued] = [0, 0]
  // It is refreshed only by a message.
  const { transport, state } = channels((queued, sent) => {
    if (sent !== lastSent) lastQueued = queued
    lastSent = sent
    return lastQueued
  }, 16 * mebibyte)
  await using _node = await openStore({ text }, { peers, transport, id: 1, path: t.testdir() })
  await using client = connectStore({ text }, { peers, transport })
  await client.execute.text({ bytes: 1 })
  state.isPaused = true
  const calls = Promise.allSettled(Array.from({ length: 300 }, () => client.read.text({ bytes: 50_000 })))
  await sleep(1_200)
  state.isPaused = false
  t.same(new Set((await calls).map(({ status }) => status)), new Set(['fulfilled']))
})
