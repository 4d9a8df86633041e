import { encodedBytes, silentLogger, sleep } from '@quorate/base'
import t, { type Test } from 'tap'
import { openRaft, type RaftNode, type RaftRequest, type RaftTransport } from '../../src/index.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

/** Three voters with the default timeouts. The responses to each node queue on a link of its own. */
async function quorumAt(t: Test, roundTripMs: number, { dropsHeldMs = false } = {}) {
  const clock = manualClock()
  const quorum = memoryQuorum({ clock, random: seededRandom(1) })
  const link = { bytesPerMs: Infinity, requests: [] as RaftRequest['type'][] }
  function open(id: number): RaftNode {
    const { transport: inner, ...options } = quorum.node(id)
    let freeMs = 0
    const request: RaftTransport['request'] = async (to, sent, limits) => {
      link.requests.push(sent.type)
      await sleep(clock, roundTripMs / 2)
      const response = await inner.request(to, sent, limits)
      if (response.type === 'fetch') {
        const bytes = encodedBytes(response.batchPart ? [response.batchPart.batch] : response.batches)
        freeMs = Math.max(freeMs, clock.now()) + bytes / link.bytesPerMs
        await sleep(clock, freeMs - clock.now())
      }
      await sleep(clock, roundTripMs / 2)
      if (dropsHeldMs) Reflect.deleteProperty(response, 'heldMs')
      return response
    }
    const raft = openRaft({
      ...options,
      electionTimeoutMs: 1_000,
      fetchTimeoutMs: 2_000,
      fetchMaxWaitMs: 500,
      logger: silentLogger,
      transport: { ...inner, request, carriesBatchParts: !dropsHeldMs },
      stateMachine: { apply() {}, leadership() {} },
    })
    t.teardown(() => clock.settle(raft.close()))
    return raft
  }
  const nodes = [1, 2, 3].map(open)
  await clock.advance(10_000)
  const leader = nodes.find((node) => node.status().role === 'leader')!
  const followers = nodes.filter((node) => node !== leader) as [RaftNode, RaftNode]
  async function roundTrips(work: Promise<unknown>): Promise<number> {
    const startMs = clock.now()
    return Math.floor(
      ((await clock.settle(
        work.then(() => clock.now()),
        200_000,
      )) -
        startMs) /
        roundTripMs,
    )
  }
  /** Commits `count` separate batches. @returns the round trips */
  async function commit(bytes: number, count = 1): Promise<number> {
    for (let index = 0; index < count; index += 1) {
      leader.propose(Buffer.alloc(bytes))
      await clock.advance(0)
    }
    return roundTrips(leader.applied(leader.nextOffset))
  }
  return { clock, link, open, leader, followers, roundTrips, commit }
}

for (const [roundTripMs, bytes, count] of [
  [200, 2_000, 300],
  [250, 30_000, 30],
  [300, 1, 2_000],
] as const)
  t.test(
    `nodes catch up on batches of ${bytes} bytes in a few round trips of ${roundTripMs} ms`,
    async (t) => {
      const { clock, open, leader, followers, roundTrips, commit } = await quorumAt(t, roundTripMs)
      await clock.settle(followers[0].close())
      await commit(bytes, count)
      for (const id of [9, followers[0].id]) {
        const taken = await roundTrips(open(id).applied(leader.nextOffset))
        t.ok(taken <= 12, `node ${id} takes ${taken}`)
      }
    },
  )

t.test('a repeated commit of 100 KB takes one round trip, and two after a quiet time', async (t) => {
  const { clock, commit } = await quorumAt(t, 200)
  await commit(100_000)
  await clock.advance(1_000)
  t.equal(await commit(100_000), 1)
  await clock.advance(3_000)
  t.equal(await commit(100_000), 2)
})

for (const kilobytesPerSecond of [16, 64, 125])
  t.test(`a link that falls to ${kilobytesPerSecond} KB/s in a quiet time causes no election`, async (t) => {
    const { clock, link, leader, commit } = await quorumAt(t, 30)
    const { epoch } = leader.status()
    await commit(1_000_000)
    await clock.advance(3_000)
    link.bytesPerMs = kilobytesPerSecond
    await commit(200_000)
    t.match(leader.status(), { role: 'leader', epoch })
  })

t.test('fetches grow on a transport that drops heldMs', async (t) => {
  const { open, leader, roundTrips, commit } = await quorumAt(t, 30, { dropsHeldMs: true })
  t.ok((await commit(2_000, 300)) <= 10, 'for a commit')
  t.ok((await roundTrips(open(9).applied(leader.nextOffset))) <= 10, 'for a catch-up')
})

t.test('the reads of one tick on a follower share a request, and a later read does not', async (t) => {
  const { clock, link, followers } = await quorumAt(t, 30)
  link.requests = []
  const reads = Array.from({ length: 1_000 }, () => followers[0].read())
  await clock.advance(1)
  await clock.settle(Promise.all([...reads, followers[0].read()]))
  t.equal(link.requests.filter((type) => type === 'read-index').length, 2)
})

t.test('a leader stays although every fetch of its voters has an attachment', async (t) => {
  const { clock, leader, followers } = await quorumAt(t, 30)
  const { epoch } = leader.status()
  leader.attachments.serve(async (attachment) => attachment)
  const loops = [...followers, ...followers].map(async ({ attachments }) => {
    for (let count = 0; count < 120; count += 1) await attachments.send(leader.id, Uint8Array.of(1))
  })
  await t.resolves(clock.settle(Promise.all(loops)))
  t.match(leader.status(), { role: 'leader', epoch })
})
