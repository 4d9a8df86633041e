import { silentLogger } from '@quorate/base'
import { manualClock, seededRandom } from '@quorate/base/testing'
import { type BodyCodec, RpcError } from '@quorate/transport'
import { readFileSync } from 'node:fs'
import t from 'tap'
import { answerClient } from '../../../src/backends/raft/client-requests.ts'
import { Transfer } from '../../../src/client/events/transfer.ts'
import { SizedReads } from '../../../src/node/rpc/sized-reads.ts'
import { executeApi } from '../../../src/protocol/command-api.ts'
import {
  asksForStore,
  asksForVoters,
  decodeLeader,
  decodeLocated,
  encodeLocated,
  encodeLocateQuestion,
  encodeProgressQuestion,
} from '../../../src/protocol/messages/leader-message.ts'
import { decodeRead, encodeRead } from '../../../src/protocol/messages/read-message.ts'
import { decodeSlice, encodeRest, encodeSlice, withSize } from '../../../src/protocol/messages/sized-read.ts'
import type { Reply } from '../../../src/protocol/reply.ts'
import type { ReturnPath } from '../../../src/protocol/return-path.ts'

const page = encodeRead({ command: '.events', input: Uint8Array.of(7) })
const answered = (bytes: number): Reply => ({
  kind: 'answered',
  answer: Buffer.alloc(bytes, 'abc'),
  offset: 0,
})

/** A node and a client, on a link whose responses queue behind each other. */
function linked(bytesPerSecond: number) {
  const clock = manualClock()
  const link = { bytesPerSecond, freeMs: 0, eventBytes: 0, holdMs: 0, sentBytes: 0 }
  const reads = new SizedReads({ clock, random: seededRandom(1) })
  const ask = (message: Uint8Array, timeoutMs: number): Promise<Uint8Array> =>
    new Promise((resolve, reject) => {
      clock.setTimer(timeoutMs, () => reject(new Error('late', { cause: new RpcError('RPC_TIMEOUT', '') })))
      void reads
        .answer(message, undefined, 1_000_000 + 16_384, async (_, { pageBytes }) => {
          if (link.holdMs > 0) await new Promise<void>((wake) => clock.setTimer(link.holdMs, wake))
          return answered(link.eventBytes || pageBytes)
        })
        .then((response) => {
          link.sentBytes += response.length
          link.freeMs = Math.max(link.freeMs, clock.now()) + (1_000 * response.length) / link.bytesPerSecond
          clock.setTimer(link.freeMs - clock.now(), () => resolve(response))
        })
    })
  const transfer = new Transfer({ ask, clock, logger: silentLogger, timeoutMs: 4_000 })
  /** The size of the last of `count` pages. */
  const pull = async (count: number, send = transfer.read): Promise<number> => {
    let response: Uint8Array = new Uint8Array()
    for (let left = count; left > 0; left--) response = await send(page)
    return (decodeRead(response) as { answer: Uint8Array }).answer.length
  }
  const run = async <Result>(work: Promise<Result>): Promise<Result> => {
    const state = { isOver: false }
    void work.catch(() => undefined).then(() => (state.isOver = true))
    while (!state.isOver) await clock.advance(500)
    return work
  }
  return { link, transfer, pull, run }
}

t.test('pages shrink on a slow link, and grow again when it recovers', async (t) => {
  const { link, pull, run } = linked(5_000)
  t.ok((await run(pull(5))) < 10_000)
  link.bytesPerSecond = 1e9
  t.equal(await run(pull(8)), 1_000_000)
})

t.test('the wait of a long poll does not shrink its pages', async (t) => {
  const { link, transfer, pull, run } = linked(1e9)
  link.holdMs = 2_000
  t.equal(await run(pull(6, transfer.once)), 1_000_000)
})

t.test('a response above the frame limit crosses a slow link once', async (t) => {
  const { link, pull, run } = linked(20_000)
  link.eventBytes = 1_500_000
  t.equal(await run(pull(1)), 1_500_000)
  t.ok(link.sentBytes < 1_520_000)
})

t.test('a hundred concurrent reads share a slow link', async (t) => {
  const { pull, run } = linked(20_000)
  const sizes = await run(Promise.all(Array.from({ length: 100 }, () => pull(2))))
  t.ok(sizes.every((bytes) => bytes >= 2_048))
})

t.test('a read fails when nothing arrives', async (t) => {
  const { pull, run } = linked(1)
  await t.rejects(run(pull(1)), { message: 'late' })
})

t.test('only the same principal gets the rest of a response, and only for a minute', async (t) => {
  const clock = manualClock()
  const reads = new SizedReads({ clock, random: seededRandom(1) })
  const ask = async (principal: string, message: Uint8Array) =>
    decodeSlice(
      await reads.answer(withSize(message, 2_048), { principal, remoteAddress: '' }, Infinity, () =>
        answered(9_000),
      ),
    )
  const { id, totalBytes } = await ask('User:a', page)
  t.equal((await ask('User:b', encodeRest(id, 10))).totalBytes, 0)
  t.equal((await ask('User:a', encodeRest(id, 10))).totalBytes, totalBytes)
  await clock.advance(60_000)
  t.equal((await ask('User:a', encodeRest(id, 10))).totalBytes, 0)
})

t.test('the messages have the bytes of their fixtures', async (t) => {
  const fixture = (name: string): Buffer =>
    readFileSync(new URL(`../../fixtures/messages-2/${name}`, import.meta.url))
  const slice = { heldMs: 5, id: 9, totalBytes: 300, bytes: Buffer.of(1, 0) }
  t.same(Buffer.from(withSize(page, 2_048)), fixture('sized-read'))
  t.same(Buffer.from(withSize(encodeRest(9, 2), 2_048)), fixture('rest'))
  t.same(encodeSlice(slice), fixture('slice'))
  t.same(decodeSlice(fixture('slice')), slice)
  t.ok(asksForVoters(fixture('voters-question')) && !asksForStore(fixture('voters-question')))
  t.same(Buffer.from(encodeLocateQuestion()), fixture('../leader-8/question'))
  const heir = { storeId: 'q', restoredAt: 7, ready: true, isObserver: false, formerIds: ['p', 'o'] }
  const locate = (version: number) =>
    encodeLocated(fixture(`../leader-${version}/question`), Buffer.from('null'), heir)
  t.same(locate(8), fixture('../leader-8/response'))
  t.same(decodeLocated(fixture('../leader-8/response')), heir)
  t.equal(decodeLocated(locate(7)).formerIds, undefined)
  t.same(Buffer.from(encodeProgressQuestion()), fixture('../leader-5/question'))
  const node = { storeId: 'q', directoryId: 'd', restoredAt: 7, ready: true, isObserver: false }
  for (const folder of ['../leader-4', '../leader-5']) {
    const question = fixture(`${folder}/question`)
    t.same(encodeLocated(question, fixture('voters'), { ...node, offset: 9 }), fixture(`${folder}/response`))
    const moved = fixture(`${folder}/response-moved`)
    t.same(encodeLocated(question, fixture('voters'), { ...node, hasMoved: true, offset: 9 }), moved)
    t.equal(decodeLocated(moved)?.hasMoved, true)
  }
  t.match(decodeLocated(fixture('../leader-4/response')), {
    storeId: 'q',
    restoredAt: 7,
    leader: { term: 3 },
  })
  t.same(decodeLocated(fixture('voters')), { leader: decodeLeader(fixture('voters')) })
  t.same(decodeLeader(fixture('voters')), {
    term: 3,
    leaderId: 1,
    address: 'a',
    voters: ['a', 'b'],
  })
})

t.test(
  'only a question of version 6 learns that a node would take over, and one of 7 that its address is bound',
  async (t) => {
    const fixture = (name: string): Buffer => readFileSync(new URL(`../../fixtures/${name}`, import.meta.url))
    const asker = { principal: 'User:a', remoteAddress: '', reachedAt: 'a', isUnadvertised: true }
    const ask = () => Promise.reject(new Error('unreachable'))
    const leader = { term: 3, leaderId: 1, isOwn: false, takesOver: true, maxFrameBytes: undefined, ask }
    const node = { storeId: 'q', restoredAt: 7, ready: true, isObserver: false, offset: 9 }
    const respond = async (question: Buffer) =>
      encodeLocated(question, await answerClient(question, asker, leader)!, node)
    t.same(await respond(fixture('leader-6/question')), fixture('leader-6/response'))
    t.equal(decodeLocated(fixture('leader-6/response')).leader?.takesOver, true)
    t.same(await respond(fixture('leader-7/question')), fixture('leader-7/response'))
    t.equal(decodeLocated(fixture('leader-7/response')).leader?.isBound, true)
    for (const earlier of ['leader-4', 'leader-5'])
      t.strictSame(decodeLocated(await respond(fixture(`${earlier}/question`))).leader, {
        term: 3,
        leaderId: 1,
        address: 'a',
      })
  },
)

t.test('a response of Execute has the bytes of its fixture', async (t) => {
  const fixture = readFileSync(new URL('../../fixtures/execute-1/response', import.meta.url))
  const codec = executeApi.versions[0]!.response as BodyCodec<unknown>
  const response = { votersTag: 0xfe010203, message: Buffer.from('null') }
  const written = Buffer.alloc(codec.byteLength(response))
  codec.write(response, written, 0)
  t.same(written, fixture)
  t.same(codec.read(fixture), response)
  t.throws(() => codec.read(fixture.subarray(0, 3)), /truncated/)
})

t.test('a request of Execute has the bytes of its fixture', async (t) => {
  const fixture = readFileSync(new URL('../../fixtures/execute-1/request', import.meta.url))
  const request = { clusterId: Buffer.from('store'), storeId: 'q', message: Buffer.of(0x83) }
  const codec = executeApi.versions[0]!.request as BodyCodec<unknown>
  const written = Buffer.alloc(codec.byteLength(request))
  codec.write(request, written, 0)
  t.same(written, fixture)
  t.same(codec.read(fixture), request)
})

t.test('a burst of large responses displaces none that is half fetched', async (t) => {
  const reads = new SizedReads({ clock: manualClock(), random: seededRandom(1) })
  const reply = answered(15_000_000)
  const ask = async (message: Uint8Array) =>
    decodeSlice(
      await reads.answer(withSize(message, 2_048), undefined, 2 ** 24, () => reply, {} as ReturnPath),
    )
  const first = await ask(page)
  for (let count = 0; count < 7; count++) await ask(page)
  t.equal((await ask(page)).bytes.length, first.totalBytes)
  t.equal((await ask(encodeRest(first.id, 2_048))).totalBytes, first.totalBytes)
})
