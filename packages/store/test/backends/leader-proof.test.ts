import { readFileSync } from 'node:fs'
import { silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { RpcError } from '@quorate/transport'
import t from 'tap'
import { isGuestEntryId, newGuestEntryId, newLeaderEntryId } from '../../src/backends/shared/entry-id.ts'
import { LeaderPauses } from '../../src/backends/shared/leader-pauses.ts'
import { LeaderProof } from '../../src/backends/shared/leader-proof.ts'
import {
  decodeMarkQuestion,
  decodeMarkVerdict,
  encodeMarkQuestion,
  encodeMarkVerdict,
} from '../../src/backends/shared/mark-message.ts'
import { wasNotExecuted } from '../../src/protocol/not-executed.ts'

const guestId = 2 ** 53 - 1
const empty = { previous: 0, batches: [] }
const unknown = encodeMarkVerdict('unknown')

function proofWith(respond: () => Promise<Uint8Array>) {
  const clock = manualClock()
  const nothing = (): void => undefined
  const proof = new LeaderProof({
    clock,
    logger: () => silentLogger,
    ask: respond,
    work: nothing,
    onOtherLog: nothing,
  })
  const outcome = proof.obtain().catch((error: unknown) => error)
  const append = async (number: number, id: number): Promise<void> => {
    proof.takeMark(number)
    proof.onEntry({ number, id }, empty, id === guestId)
    await new Promise(setImmediate)
  }
  return { clock, proof, outcome, append }
}

t.test('a leader that cannot find the mark is proven by its first entry after the mark', async (t) => {
  const { proof, append } = proofWith(async () => unknown)
  await append(1, 7)
  await append(2, guestId)
  await append(3, guestId - 1)
  t.notOk(proof.isProven, "an entry before the mark and another node's entry prove nothing")
  await append(4, 7)
  t.ok(proof.isProven)
})

t.test('such a leader without a further entry counts as unreachable after the timeout', async (t) => {
  const { clock, outcome, append } = proofWith(async () => unknown)
  await append(1, guestId)
  await clock.advance(3_000)
  t.match(await outcome, { code: 'TRANSPORT_UNREACHABLE' })
})

t.test('a leader that keeps displacing the mark is not trusted', async (t) => {
  const { proof, append } = proofWith(async () => unknown)
  for (let number = 1; number <= 6; number++) await append(number, 7)
  t.notOk(proof.isProven)
})

t.test('a request that waited for a lost question was certainly not executed', async (t) => {
  const { outcome, append } = proofWith(() => Promise.reject(new RpcError('RPC_TIMEOUT', 'no response')))
  await append(1, guestId)
  t.ok(wasNotExecuted(await outcome))
})

t.test(
  'a leader pauses half a second for a mark that never comes, and then not for ten seconds',
  async (t) => {
    const clock = manualClock()
    const pauses = new LeaderPauses(clock)
    const pausedMs = async (forMs: number): Promise<number> => {
      const startMs = clock.now()
      pauses.hold()
      const ended = pauses.pause().then(() => clock.now() - startMs)
      await new Promise(setImmediate)
      await clock.advance(forMs)
      return ended
    }
    t.same([await pausedMs(500), await pausedMs(10_000), await pausedMs(500)], [500, 0, 500])
  },
)

t.test('the ids of leaders and of other writers are disjoint, and below 2^53', async (t) => {
  for (const random of [() => 0, () => 1 - 2 ** -53]) {
    t.notOk(isGuestEntryId(newLeaderEntryId(random)))
    t.ok(isGuestEntryId(newGuestEntryId(random)) && Number.isSafeInteger(newGuestEntryId(random)))
  }
})

t.test('the questions about marks have the bytes of their fixtures', async (t) => {
  const fixture = (name: string) => readFileSync(new URL(`../fixtures/messages-3/${name}`, import.meta.url))
  const mark = { number: 300, id: guestId }
  t.same(Buffer.from(encodeMarkQuestion(mark)), fixture('mark-question'))
  t.same(decodeMarkQuestion(fixture('mark-question')), mark)
  t.same(Buffer.from(encodeMarkQuestion()), fixture('pause-question'))
  t.equal(decodeMarkQuestion(fixture('pause-question')), undefined)
  t.same(Buffer.from(encodeMarkVerdict('absent')), fixture('mark-verdict'))
  t.equal(decodeMarkVerdict(fixture('mark-verdict')), 'absent')
})

t.test('a mark that no request needs never pauses a busy leader, and is given up', async (t) => {
  const asked: Uint8Array[] = []
  const ask = async (question: Uint8Array) => (asked.push(question), unknown)
  const proof = new LeaderProof({
    clock: manualClock(),
    logger: () => silentLogger,
    ask,
    work() {},
    onOtherLog() {},
  })
  proof.offer()
  let marks = 0
  while (marks < 100 && proof.takeMark(marks)) proof.onEntry({ number: marks++, id: 7 }, empty, false)
  t.same([marks, asked], [5, []])
})

t.test('a process that closes before the leader has confirmed an unneeded mark does not warn', async (t) => {
  const clock = manualClock()
  const warnings: unknown[] = []
  const response = Promise.withResolvers<Uint8Array>()
  const proof = new LeaderProof({
    clock,
    logger: () => ({ ...silentLogger, warn: (fields) => void warnings.push(fields) }),
    ask: () => response.promise,
    work() {},
    onOtherLog() {},
  })
  proof.offer()
  proof.onEntry({ number: 1, id: guestId }, empty, true)
  proof.interrupt()
  response.reject(new Error('the client is closed'))
  await clock.advance(0)
  t.same(warnings, [])
})
