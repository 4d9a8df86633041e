import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { Caller } from '../../../src/client/calls/caller.ts'
import type { CommandRequest, Recipient } from '../../../src/protocol/reply.ts'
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
  return { clock, sent, call }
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
