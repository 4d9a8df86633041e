// Virtual time.
import { silentLogger as logger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import type { Connection, Transport } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import t from 'tap'
import { connectStore, openStore } from '../../src/index.ts'
import { range, sizable } from '../support/notes.ts'

/** A user's transport whose connections have at most `limit` requests in flight. */
function limited(limit: number): Transport {
  const plain = tcp()
  async function connect(...target: Parameters<Transport['connect']>): Promise<Connection> {
    const inner = await plain.connect(...target)
    const waiting: (() => void)[] = []
    let running = 0
    const request: Connection['request'] = async (frame, options) => {
      if (running++ >= limit) await new Promise<void>((resolve) => waiting.push(resolve))
      return inner.request(frame, options).finally(() => {
        running -= 1
        waiting.shift()?.()
      })
    }
    const { remoteAddress, closed } = inner
    const close = (): Promise<void> => inner.close()
    return { remoteAddress, closed, request, close, [Symbol.asyncDispose]: close }
  }
  return { ...plain, connect }
}

t.test("deferred commands do not fill a client's own limit on requests", async (t) => {
  const peers = { 1: await freeAddress() }
  // One response must not make room for all deferred commands.
  const transport = tcp({ maxFrameBytes: 2 ** 20 })
  await using _node = await openStore(sizable, { id: 1, peers, transport, path: t.testdir(), logger })
  await using client = connectStore(sizable, { peers, transport: limited(2), logger })
  await client.execute.echo({ bytes: 0 })
  const calls = range(200).map((from) => client.execute.generate({ from, bytes: 0, result: 100_000 }))
  for (const _ of range(200)) {
    // Each gets a request of its own, before any response arrives.
    for (const _tick of range(2)) await new Promise((resolve) => process.nextTick(resolve))
    calls.push(client.execute.echo({ bytes: 0 }))
  }
  const outcomes = await Promise.allSettled(calls)
  t.equal(outcomes.filter(({ status }) => status === 'rejected').length, 0)
})
