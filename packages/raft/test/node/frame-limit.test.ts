import { encodedBytes } from '@quorate/base'
import t, { type Test } from 'tap'
import { isControlBatch, openRaft, type RaftOptions, type RaftTransport } from '../../src/index.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

const maxFrameBytes = 262_144
const maxPayloadBytes = maxFrameBytes - 16_384

/** One voter, and any observers. It records the largest response that any of them receives. */
function cluster(t: Test) {
  const clock = manualClock()
  const quorum = memoryQuorum({ voters: [1], clock, random: seededRandom(1) })
  const seen = { largestBytes: 0, fetches: 0 }
  const open = (id: number, stated: Partial<RaftTransport>, options: Partial<RaftOptions> = {}) => {
    const inner = quorum.network.transport(id)
    const applied: Uint8Array[] = []
    const request: RaftTransport['request'] = async (...call) => {
      const response = await inner.request(...call)
      if (response.type !== 'fetch') return response
      const { batches, batchPart, attachment } = response
      const bytes = encodedBytes(batchPart ? [batchPart.batch] : batches) + (attachment?.length ?? 0)
      seen.largestBytes = Math.max(seen.largestBytes, bytes)
      seen.fetches += 1
      return response
    }
    const raft = openRaft({
      ...quorum.node(id),
      transport: { ...inner, request, ...stated },
      logger: { debug() {}, info() {}, warn() {}, error() {} },
      stateMachine: {
        apply: (batches) => applied.push(...batches.filter((b) => !isControlBatch(b)).map((b) => b.payload)),
        leadership() {},
      },
      ...options,
    })
    t.teardown(() => clock.settle(raft.close()))
    return { raft, applied }
  }
  return { clock, open, seen }
}

const patterned = (bytes: number): Buffer => Buffer.alloc(bytes, 'abcdefg')

t.test(
  'a proposal of the largest size is replicated whole, and a larger one is refused before it is appended',
  async (t) => {
    const { clock, open, seen } = cluster(t)
    const { raft } = open(1, { maxFrameBytes })
    const observer = open(2, { maxFrameBytes })
    await clock.advance(1_000)
    const { nextOffset } = raft

    t.throws(() => raft.propose(patterned(maxPayloadBytes + 1)), { code: 'RAFT_BATCH_TOO_LARGE' })
    t.equal(raft.nextOffset, nextOffset)
    raft.propose(patterned(maxPayloadBytes))
    await clock.advance(1_000)

    t.same(
      observer.applied.map(({ length }) => length),
      [maxPayloadBytes],
    )
    t.ok(seen.largestBytes < maxFrameBytes)
  },
)

t.test(
  'bundles and the headers of small batches fit the limit of the leader, whatever a follower asks for',
  async (t) => {
    const { clock, open, seen } = cluster(t)
    const { raft } = open(1, { maxFrameBytes: 4_096 }, { tailCacheBytes: 1 })
    await clock.advance(1_000)
    for (let count = 0; count < 100; count += 1) raft.propose(patterned(100))
    for (let count = 0; count < 200; count += 1) await clock.settle(raft.submit(patterned(1)))

    const observer = open(2, {})
    await clock.advance(1_000)

    t.equal(observer.applied.length, 300)
    t.ok(seen.largestBytes < 2_200, `${seen.largestBytes} bytes`)
  },
)

t.test('a large attachment and a large batch do not share a frame', async (t) => {
  const { clock, open, seen } = cluster(t)
  const { raft } = open(1, { maxFrameBytes })
  const observer = open(2, { maxFrameBytes })
  raft.attachments.serve(async () => patterned(65_535))
  await clock.advance(1_000)

  raft.propose(patterned(maxPayloadBytes))
  const answer = await clock.settle(observer.raft.attachments.send(1, patterned(1)))
  await clock.advance(1_000)

  t.equal(answer.length, 65_535)
  t.equal(observer.applied.length, 1)
  t.ok(seen.largestBytes < maxFrameBytes)
})

t.test(
  'a stored batch above the limit is sent in parts, or else reported while the leader stays',
  async (t) => {
    const { clock, open, seen } = cluster(t)
    const before = open(1, {})
    await clock.advance(1_000)
    const { baseOffset: offset } = before.raft.propose(patterned(1_000_000))
    await clock.advance(100)
    await clock.settle(before.raft.close())
    const { raft } = open(1, { maxFrameBytes, carriesBatchParts: true })

    const current = open(2, { maxFrameBytes, carriesBatchParts: true })
    await clock.advance(2_000)
    t.ok(patterned(1_000_000).equals(current.applied[0]!))
    t.equal(current.raft.status().catchUpBytes, undefined)
    t.equal(raft.status().oversizedBatch, undefined)
    await clock.settle(current.raft.close())

    const { epoch } = raft.status()
    const older = open(3, {})
    seen.fetches = 0
    await clock.advance(5_000)
    t.match(raft.status(), { role: 'leader', epoch, oversizedBatch: { offset, bytes: 1_000_000 } })
    t.match(older.raft.status(), { leaderId: 1, endOffset: offset })
    t.ok(seen.fetches < 150, `${seen.fetches} fetches`)
    t.ok(seen.largestBytes < maxFrameBytes)

    await clock.settle(older.raft.close())
    await clock.advance(10_000)
    t.equal(raft.status().oversizedBatch, undefined)
  },
)

t.test('below a limit of 256 KiB, a transport with parts replicates a proposal of any size', async (t) => {
  const { clock, open, seen } = cluster(t)
  const stated = { maxFrameBytes: 65_536, carriesBatchParts: true }
  const { raft } = open(1, stated)
  const observer = open(2, stated)
  await clock.advance(1_000)

  raft.propose(patterned(500_000))
  await clock.advance(1_000)

  t.ok(patterned(500_000).equals(observer.applied[0]!))
  t.ok(seen.largestBytes < 65_536)
})

t.test('a limit that is not a positive integer is refused', async (t) => {
  t.throws(() => cluster(t).open(1, { maxFrameBytes: Number.NaN }), { code: 'RAFT_OPTIONS_INVALID' })
})
