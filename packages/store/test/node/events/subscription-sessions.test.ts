import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterOthers } from '@quorate/base/internal'
import { manualClock } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import t from 'tap'
import { StoreError } from '../../../src/errors.ts'
import { Renewals } from '../../../src/node/events/renewals.ts'
import { SubscriptionChannel } from '../../../src/client/events/subscriptions/subscription-channel.ts'
import { SubscriptionSessions } from '../../../src/node/events/subscription-sessions.ts'
import { decodePageRequest, encodePage, encodePageRequest } from '../../../src/protocol/history/pages.ts'
import { everything } from '../../../src/protocol/history/query.ts'
import { encodeRejection } from '../../../src/protocol/history/rejection.ts'
import {
  decodeSessionRequest,
  decodeSessionResponse,
  encodeSessionRequest,
  encodeSessionResponse,
} from '../../../src/protocol/history/subscription-messages.ts'
import { answerRead } from '../../../src/protocol/messages/read-message.ts'
import { failure, type Reply } from '../../../src/protocol/reply.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { range } from '../../support/ledger.ts'

const requestAfter = (after: number) => ({
  query: everything,
  after,
  until: Infinity,
  limit: Infinity,
  waitMs: 5_000,
})
const answered = (answer: Uint8Array): Reply => ({ kind: 'answered', answer, offset: 0 })

/** A channel to a node whose page requests wait until the test ends them. */
function connect({ maxBytes = Infinity, isOlder = false } = {}) {
  const clock = manualClock()
  const ports = { clock, random: Math.random, maxBytes }
  const node = { sessions: new SubscriptionSessions(ports), inFlight: 0, singles: [] as number[] }
  /** By `after`. */
  const waiting = new Map<number, (answer?: Uint8Array) => void>()
  const serve = (input: Uint8Array, signal?: AbortSignal) =>
    new Promise<Reply>((resolve) => {
      const request = decodePageRequest(input)
      const reached = request.after + 1
      if (signal === undefined) node.singles.push(request.waitMs)
      signal?.addEventListener('abort', () => waiting.delete(request.after))
      waiting.set(request.after, (answer = encodePage({ entries: [], reached, end: reached })) => {
        waiting.delete(request.after)
        resolve(answered(answer))
      })
    })
  const channel = new SubscriptionChannel(async (message) => {
    node.inFlight++
    const response = await answerRead(message, ({ command, input }) => {
      if (command === '.events') return serve(input)
      if (isOlder)
        return failure(
          command,
          new StoreError('STORE_UPGRADE_PENDING', 'the leader does not accept this call'),
        )
      return node.sessions.handle(input, undefined, serve)
    })
    node.inFlight--
    return response
  }, clock)
  const restart = (): void => {
    node.sessions.close()
    node.sessions = new SubscriptionSessions(ports)
  }
  const page = async (after: number) => (await channel.page(requestAfter(after), undefined)).reached
  return { clock, node, waiting, page, restart }
}

t.test('a thousand waiting requests hold one poll, and outlast its timeouts', async (t) => {
  const { clock, node, waiting, page } = connect()
  const pages = range(0, 1_000).map(page)
  await until(() => waiting.size === 1_000)
  const before = [...waiting.values()]
  for (const _ of range(0, 30)) await clock.advance(1_000).then(afterOthers)
  await until(() => node.inFlight === 1)
  for (const end of before) end()
  t.same(await Promise.all(pages), range(1, 1_001))
})

t.test('the requests of a lost session are sent again, and a second loss is an error', async (t) => {
  const { waiting, page, restart } = connect()
  const first = page(1)
  await until(() => waiting.has(1))
  restart()
  await until(() => waiting.has(1))
  waiting.get(1)!()
  t.equal(await first, 2)
  const second = t.rejects(page(2), { code: 'STORE_UNREACHABLE' })
  for (const _ of range(0, 2)) await until(() => waiting.has(2)).then(restart)
  await second
})

t.test('an error of one request leaves the others waiting, and an error of the node ends all', async (t) => {
  const { waiting, page } = connect()
  const codes = ['STORE_HISTORY_LOST', 'STORE_NO_LEADER', 'STORE_NO_LEADER'] as const
  const rejections = codes.map((code, after) => t.rejects(page(after), { code }))
  await until(() => waiting.size === 3)
  waiting.get(0)!(encodeRejection(new StoreError(codes[0], 'lost')))
  await rejections[0]
  t.equal(waiting.size, 2)
  waiting.get(1)!(encodeRejection(new StoreError(codes[1], 'cut off')))
  await Promise.all(rejections)
  t.equal(waiting.size, 0)
})

t.test('a node without sessions gets at most 512 polls, which take turns', async (t) => {
  const { node, waiting, page } = connect({ isOlder: true })
  const pages = range(0, 600).map(page)
  await until(() => waiting.size === 512)
  t.equal(node.inFlight, 512)
  for (const after of range(256, 600)) {
    while (!waiting.has(after)) await afterOthers()
    waiting.get(after)!()
  }
  t.same(await Promise.all(pages.slice(256)), range(257, 601))
  t.same(
    node.singles,
    range(0, 600).map((index) => (index < 256 ? 5_000 : 250)),
  )
})

for (const [maxBytes, singles] of [
  [0, 5],
  [19_000, 3],
] as const) {
  t.test(`requests beyond a limit of ${maxBytes} bytes are polled one by one`, async (t) => {
    const { node, waiting, page } = connect({ maxBytes })
    const pages = range(0, 5).map(page)
    await until(() => waiting.size === 5)
    for (const end of waiting.values()) end()
    t.same([await Promise.all(pages), node.singles.length], [range(1, 6), singles])
  })
}

/** One session with ten requests, each of which reads a page of 600 KB in its turn. */
async function openSession() {
  const clock = manualClock()
  const sessions = new SubscriptionSessions({ clock, random: Math.random })
  const [record, signals, counts] = [new Uint8Array(600_000), [] as AbortSignal[], { reads: 0 }]
  const serve = async (_: Uint8Array, signal: AbortSignal, pace: Any) => {
    signals.push(signal)
    await pace.enter()
    counts.reads++
    pace.leave([{ record }, { record }])
    return answered(record)
  }
  const send = async (request: object, principal = 'User:ann') => {
    const input = encodeSessionRequest({
      session: 0,
      poll: 0,
      waitMs: 0,
      cancelled: [],
      added: [],
      ...request,
    })
    const reply: Any = await sessions.handle(input, { principal, remoteAddress: 'a' }, serve)
    return decodeSessionResponse(reply.answer)
  }
  const { session } = await send({ added: range(0, 10).map((id) => [id, new Uint8Array()]) })
  for (const _ of range(0, 20)) await afterOthers()
  return { clock, send, session, signals, counts }
}

t.test('a session reads only as fast as it is polled, and ends when it is not', async (t) => {
  const { clock, send, session, signals, counts } = await openSession()
  t.equal(counts.reads, 2)
  t.equal((await send({ session, poll: 1 })).responses.length, 1)
  await clock.advance(10_000)
  t.ok(signals.at(-1)!.aborted)
  t.same([(await send({ session, poll: 2 })).session, clock.pendingTimers], [0, 0])
})

t.test('a session belongs to its principal, and ends at a repeated poll', async (t) => {
  const { send, session } = await openSession()
  t.same(await send({ session, poll: 1 }, 'User:bob'), { session: 0, responses: [] })
  t.match(await send({ session, poll: 1 }), { session, responses: { length: 1 } })
  t.same(await send({ session, poll: 1 }), { session: 0, responses: [] })
})

t.test('a few waits end on time, and many at 25 a second', async (t) => {
  for (const [count, atOnce, later] of [
    [3, 3, 3],
    [10_000, 32, 256],
  ] as const) {
    const clock = manualClock()
    const renewals = new Renewals(clock)
    let ended = 0
    for (const _ of range(0, count)) renewals.setTimer(5_000, () => ended++)
    renewals.setTimer(5_000, () => t.fail('cancelled'))()
    await clock.advance(5_000)
    t.equal(ended, atOnce)
    await clock.advance(10_000)
    t.equal(ended, later)
  }
})

t.test('the messages of version 1 keep their bytes', async (t) => {
  const fixture = (name: string) =>
    new Uint8Array(readFileSync(join(import.meta.dirname, '../../fixtures/subscriptions-1', name)))
  const added = [[4, new Uint8Array(encodePageRequest(requestAfter(9)))]] as const
  const request = { session: 300, poll: 2, waitMs: 5_000, cancelled: [3], added }
  const response = {
    session: 300,
    responses: [
      [4, Uint8Array.of(1, 0, 3, 1, 9, 9, 0)],
      [5, new Uint8Array()],
    ],
  } as const
  t.same([...encodeSessionRequest(request)], [...fixture('request')])
  t.same(decodeSessionRequest(fixture('request')), request)
  t.same([...encodeSessionResponse(response)], [...fixture('response')])
  t.same(decodeSessionResponse(fixture('response')), response)
  t.throws(() => decodeSessionRequest(Uint8Array.of(2, 0, 0, 0, 0, 0)), /version 2/)
})
