// Virtual time.
// Own process: it counts the promises of the process.
import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { Caller } from '../../../src/client/calls/caller.ts'
import { Forwarder } from '../../../src/client/calls/forwarder.ts'
import { answerForwarded } from '../../../src/node/rpc/bundle-response.ts'
import { decodeRequests } from '../../../src/protocol/messages/command-messages.ts'
import { type CommandRequest, type Recipient, replyOf } from '../../../src/protocol/reply.ts'
import { command, openStore, table } from '../../../src/index.ts'
import { createHook } from 'node:async_hooks'
import { z } from 'zod'

/** A caller whose requests stay in `sent` until the test replies. */
function openCaller() {
  const clock = manualClock()
  const sent: (CommandRequest & { readonly recipient: Recipient })[] = []
  const caller = new Caller({
    clock,
    random: () => 0,
    timeoutMs: 1_000,
    offset: () => 0,
    send: (_, request, recipient) => sent.push({ ...request, recipient }),
  })
  caller.leadership({ term: 1, leaderId: 1, isOwn: false })
  const call = (name: string): Promise<string> =>
    caller.call(name, new Uint8Array(), () => 'done').catch(({ code }) => code)
  return { caller, clock, sent, call }
}

const answered = { kind: 'answered', answer: new Uint8Array(), offset: 0 } as const

t.test('each call of a run has its own outcome, and only the open ones are sent again', async (t) => {
  const { clock, sent, call } = openCaller()
  const calls = ['a', 'b', 'c', 'd'].map(call)
  const [a, b, c, d] = sent.splice(0).map(({ recipient }) => recipient)
  a!.resolve(answered)
  b!.resolve({ kind: 'outcome-unknown' })
  c!.resolve({ kind: 'failed', code: 'STORE_OVERLOADED', message: '' })
  d!.reject(new Error('lost'))
  t.same(sent, [], 'nothing is sent in the middle of the replies')
  await clock.advance(20)
  t.same(
    sent.map(({ command: name, sequence }) => `${name} ${sequence}`),
    ['b 1', 'd 3'],
  )
  sent[0]!.recipient.resolve(answered)
  await clock.advance(1_000)
  t.same(await Promise.all(calls), ['done', 'done', 'STORE_OVERLOADED', 'STORE_OUTCOME_UNKNOWN'])
})

t.test('the result of an earlier attempt counts within its term', async (t) => {
  const { caller, clock, sent, call } = openCaller()
  const calls = ['a', 'b'].map(call)
  caller.leadership({ term: 1, leaderId: 1, isOwn: false })
  sent[0]!.recipient.resolve(answered)
  await clock.advance(1)
  caller.leadership({ term: 2, leaderId: 2, isOwn: false })
  sent[1]!.recipient.resolve(answered)
  await clock.advance(1_000)
  t.same(await Promise.all(calls), ['done', 'STORE_OUTCOME_UNKNOWN'], 'a new leader may decide otherwise')
})

t.test('bundles shrink while their responses are lost', async (t) => {
  const sizes: number[] = []
  const forwarder = new Forwarder(async (_, bytes) => {
    if (sizes.push(decodeRequests(bytes).length) && sizes.at(-1)! > 2)
      throw new Error('the response is too large')
    return answerForwarded(bytes, (_request, recipient) => recipient.resolve(answered))
  })
  const request = {
    term: 1,
    session: { id: 1, bornAt: 0 },
    acknowledged: 0,
    command: 'a',
    input: new Uint8Array(),
  }
  const send = (sequence: number) => replyOf((to) => forwarder.forward(1, { ...request, sequence }, to))
  for (let round = 0; round < 3; round++) await Promise.allSettled([0, 1, 2, 3, 4, 5, 6, 7].map(send))
  t.same(sizes, [8, 4, 4, 2, 2, 2, 2])
})

t.test('a call costs one promise, and its function runs at once', async (t) => {
  const rows = table(1, { id: z.int() }, { key: 'id' })
  let ran = 0
  const put = command({ rows }, { id: z.int() }, (tx, row) => void (tx.rows.set(row), (ran += 1)))
  await using store = await openStore({ rows, put }, { path: t.testdir() })
  await store.execute.put({ id: 0 })
  let promises = 0
  const hook = createHook({ init: (_, type) => void (promises += Number(type === 'PROMISE')) }).enable()
  const calls = Array.from({ length: 1_000 }, (_, id) => store.execute.put({ id }))
  t.equal(ran, 1_001)
  await calls.at(-1)
  hook.disable()
  t.ok(promises < 1_500, `${promises} promises`)
})
