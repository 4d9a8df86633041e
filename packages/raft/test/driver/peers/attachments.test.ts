import t, { type Test } from 'tap'
import { openRaft } from '../../../src/index.ts'
import { maxAttachmentBytes } from '../../../src/attachments.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../../src/testing/index.ts'

const unanswered = { code: 'RAFT_LEADER_UNREACHABLE' }

/** Node 1, which leads and answers with twice the first byte, and an observer whose fetch it holds. */
async function openPair(t: Test) {
  const clock = manualClock()
  const quorum = memoryQuorum({ voters: [1], clock, random: seededRandom(1) })
  const stateMachine = { apply: () => undefined, leadership: () => undefined }
  const open = (id: number, clusterId = 'shop') => {
    const node = openRaft({
      ...quorum.node(id),
      clusterId,
      stateMachine,
      fetchMaxWaitMs: 4_000,
      fetchTimeoutMs: 10_000,
    })
    t.teardown(() => clock.settle(node.close()))
    return node
  }
  const [leader, observer] = [open(1), open(2)]
  const heard: number[] = []
  leader.attachments.serve(async ([byte = 0]) => {
    heard.push(byte)
    return Uint8Array.of(2 * byte)
  })
  await clock.advance(1_000)
  const send = (byte: number, to = 1) => observer.attachments.send(to, Uint8Array.of(byte))
  return { clock, quorum, open, leader, observer, heard, send }
}

t.test(
  'attachments are answered in order, each once, without waiting for the fetch that is held',
  async (t) => {
    const { clock, observer, heard, send } = await openPair(t)
    const changed = Uint8Array.of(3)
    const answers = Promise.all([send(1), send(2), observer.attachments.send(1, changed)])
    changed.fill(0)
    await clock.advance(100)
    t.same(heard, [1, 2, 3])
    t.same(
      (await answers).map(([byte]) => byte),
      [2, 4, 6],
    )
  },
)

t.test(
  'an answer that fails, is too large or never comes costs the observer neither leader nor records',
  async (t) => {
    const { clock, leader, observer, send } = await openPair(t)
    const handlers = [
      () => Promise.reject(new Error('no')),
      async () => new Uint8Array(maxAttachmentBytes + 1),
      () => new Promise<never>(() => undefined),
    ]
    for (const handler of handlers) {
      leader.attachments.serve(handler)
      const refused = t.rejects(send(1), unanswered)
      leader.propose(Uint8Array.of(1))
      await clock.advance(2_100)
      t.equal(observer.status().appliedOffset, leader.nextOffset)
      await refused
    }
  },
)

t.test(
  'attachments are handled only from followers, not from isolated nodes, other clusters or other leaders',
  async (t) => {
    const { clock, quorum, open, heard, send } = await openPair(t)
    await t.rejects(clock.settle(open(3, 'other').attachments.send(1, Uint8Array.of(1))), unanswered)
    await t.rejects(clock.settle(send(1, 7)), unanswered)
    quorum.network.isolate(2)
    await t.rejects(clock.settle(send(1)), unanswered)
    t.same(heard, [])
  },
)

t.test('size and number are limited, and closing ends every wait', async (t) => {
  const { clock, quorum, observer, send } = await openPair(t)
  await t.rejects(observer.attachments.send(1, new Uint8Array(maxAttachmentBytes + 1)), {
    code: 'RAFT_BATCH_TOO_LARGE',
  })
  quorum.network.isolate(2)
  const codes = Promise.all(
    Array.from({ length: 66 }, () => send(1).catch(({ code }: { code: string }) => code)),
  )
  await clock.settle(observer.close())
  t.same(await codes, [...Array.from({ length: 65 }, () => 'RAFT_CLOSED'), 'RAFT_OVERLOADED'])
  await t.rejects(send(1), { code: 'RAFT_CLOSED' })
})
