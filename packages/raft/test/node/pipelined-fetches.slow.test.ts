import { encodedBytes, silentLogger, sleep } from '@quorate/base'
import t, { type Test } from 'tap'
import {
  openRaft,
  type RaftNode,
  type RaftOptions,
  type RaftRequest,
  type RaftTransport,
} from '../../src/index.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

const roundTripMs = 60

interface Setup {
  readonly tuning?: (id: number) => Partial<RaftOptions>
  readonly hasFlags?: boolean
}

/** Voters 1 to 3 and observer 4 with `pipelinesFetches` and the default timeouts. Node 1 leads. */
async function distantQuorum(t: Test, { tuning, hasFlags = true }: Setup = {}) {
  const clock = manualClock()
  const quorum = memoryQuorum({ clock, random: seededRandom(1) })
  const warnings: unknown[] = []
  function open(id: number) {
    const { transport: inner, log, directoryId, clusterId, voters } = quorum.node(id)
    const link = {
      sent: [] as RaftRequest[],
      inFlight: 0,
      mostInFlight: 0,
      bytes: 0,
      bytesPerMs: Infinity,
      freeMs: 0,
      longestQueueMs: 0,
      repeats: false,
      delayMs: roundTripMs / 2,
    }
    const request: RaftTransport['request'] = async (to, sent, limits) => {
      link.sent.push(sent)
      link.inFlight += 1
      link.mostInFlight = Math.max(link.mostInFlight, link.inFlight)
      try {
        await sleep(clock, link.delayMs)
        const asked = inner.request(to, sent, limits)
        if (link.repeats) inner.request(to, sent, limits).catch(() => undefined)
        const response = await asked
        const bytes =
          response.type === 'fetch'
            ? encodedBytes(response.batchPart ? [response.batchPart.batch] : response.batches)
            : 0
        link.bytes += bytes
        link.freeMs = Math.max(link.freeMs, clock.now()) + bytes / link.bytesPerMs
        const queueMs = link.freeMs - clock.now()
        link.longestQueueMs = Math.max(link.longestQueueMs, queueMs)
        if (queueMs > 0) await sleep(clock, queueMs)
        return response
      } finally {
        await sleep(clock, roundTripMs / 2)
        link.inFlight -= 1
      }
    }
    const raft = openRaft({
      id,
      directoryId,
      clusterId,
      voters,
      log,
      clock,
      random: seededRandom(id),
      logger: { ...silentLogger, warn: ({ code }: { code?: string }) => void (code && warnings.push(code)) },
      transport: {
        ...inner,
        ...(hasFlags && {
          carriesReadVoter: inner.carriesReadVoter,
          carriesFetchStreams: inner.carriesFetchStreams,
        }),
        carriesBatchParts: true,
        request,
      },
      stateMachine: { apply() {}, leadership() {} },
      shouldLead: () => id === 1,
      pipelinesFetches: true,
      ...tuning?.(id),
    })
    t.teardown(() => clock.settle(raft.close()))
    return { raft, link, log }
  }
  const nodes = [open(1), open(2), open(3), open(4)] as const
  const [{ raft: leader }, follower, , observer] = nodes
  await clock.advance(10_000)
  for (const { link } of nodes) link.mostInFlight = 0
  async function roundTrips(work: Promise<unknown>): Promise<number> {
    const startMs = clock.now()
    await work
    return (clock.now() - startMs) / roundTripMs
  }
  /** Proposes every 7 ms. @returns the round trips of the slowest commit in the second half */
  async function load(count = 100, bytes = 10): Promise<number> {
    const commits: Promise<number>[] = []
    for (let index = 0; index < count; index += 1) {
      commits.push(roundTrips(leader.submit(new Uint8Array(bytes))))
      await clock.advance(7)
    }
    return Math.max(...(await clock.settle(Promise.all(commits))).slice(count / 2))
  }
  const read = async (raft: RaftNode): Promise<number> =>
    Math.round(await clock.settle(roundTrips(raft.read())))
  return { clock, nodes, leader, follower, observer, warnings, open, load, read }
}

for (const tuning of [{}, { readLease: {} }])
  t.test(
    `overlapping commits take one round trip, and an idle voter returns to one fetch: ${JSON.stringify(tuning)}`,
    async (t) => {
      const { clock, follower, observer, warnings, load } = await distantQuorum(t, { tuning: () => tuning })
      t.ok((await load()) < 1.3)
      t.equal(follower.link.mostInFlight, 8)
      t.equal(observer.link.mostInFlight, 1)
      await clock.advance(3_000)
      t.equal(follower.link.inFlight, 1)
      t.same(warnings, [])
    },
  )

t.test('a read takes one round trip on a voter without the option, and two on an observer', async (t) => {
  const { follower, observer, read } = await distantQuorum(t, { tuning: () => ({ pipelinesFetches: false }) })
  t.equal(await read(follower.raft), 1)
  t.equal(await read(observer.raft), 2)
})

for (const without of [1, 2])
  t.test(
    `if node ${without} lacks the option, the follower keeps one fetch, and no node warns`,
    async (t) => {
      const { follower, warnings, load } = await distantQuorum(t, {
        tuning: (id) => ({ pipelinesFetches: id !== without }),
      })
      await load(20)
      t.equal(follower.link.mostInFlight, 1)
      t.same(warnings, [])
    },
  )

t.test(
  'a wrapper that does not name the flags gets no new field, and only a node with the option warns',
  async (t) => {
    const { follower, warnings, load, read } = await distantQuorum(t, {
      hasFlags: false,
      tuning: (id) => ({ pipelinesFetches: id === 2 }),
    })
    await load(20)
    await read(follower.raft)
    t.notOk(follower.link.sent.some((request) => 'stream' in request || 'voter' in request))
    t.same(warnings, ['RAFT_OPTIONS_INVALID'])
  },
)

t.test('a voter catches up although a repeated fetch has taken the first part of a batch', async (t) => {
  const { clock, leader, follower, load } = await distantQuorum(t)
  follower.link.repeats = true
  await clock.advance(600)
  follower.link.repeats = false
  await load(1, 100_000)
  await clock.advance(3_000)
  t.equal(follower.raft.status().endOffset, leader.nextOffset)
})

t.test('a voter whose disk stalls is sent a limited amount', async (t) => {
  const { clock, leader, follower, load } = await distantQuorum(t, {
    tuning: () => ({ fetchMaxBytes: 2_100 }),
  })
  await load()
  const write = follower.log.write.bind(follower.log)
  const recovered = sleep(clock, 1_500)
  follower.log.write = (change) => recovered.then(() => write(change))
  follower.link.bytes = 0
  await load(100, 1_000)
  t.ok(follower.link.bytes <= 8 * 2_100)
  await clock.advance(3_000)
  t.equal(follower.raft.status().endOffset, leader.nextOffset)
})

t.test('a stream does not take its own queue on a slow link for latency', async (t) => {
  for (const bytesPerMs of [100, 300, 1_000]) {
    const { clock, nodes, leader, follower } = await distantQuorum(t)
    for (const { link } of nodes) link.bytesPerMs = bytesPerMs
    for (let index = 0; index < 1_000; index += 1) {
      leader.propose(new Uint8Array(20 * bytesPerMs))
      await clock.advance(1)
    }
    await clock.advance(30_000)
    t.equal(follower.raft.status().endOffset, leader.nextOffset)
    t.ok(
      follower.link.longestQueueMs < 1_000,
      `the queue stays below the request timeout at ${bytesPerMs} KB/s`,
    )
  }
})

t.test('a stream adapts to a route that becomes longer under load', async (t) => {
  const { clock, nodes, leader } = await distantQuorum(t)
  for (let index = 0; index < 400; index += 1) {
    if (index === 50) for (const { link } of nodes) link.delayMs = 370
    leader.propose(new Uint8Array(750))
    await clock.advance(40)
  }
  await clock.advance(1_000)
  t.equal(leader.status().highWatermark, leader.nextOffset)
})

t.test('the late fetches of a process that has exited are not taken for a duplicate process', async (t) => {
  const { clock, leader, follower, warnings, open, load } = await distantQuorum(t)
  await load()
  follower.link.delayMs = 1_200
  await load(20)
  await clock.settle(follower.raft.close())
  const { raft } = open(2)
  await clock.advance(3_000)
  t.equal(raft.status().endOffset, leader.nextOffset)
  t.same(warnings, [])
})

t.test('a voter counts as caught up under a steady load, and can take over', async (t) => {
  let preferred = 1
  const { clock, leader, follower } = await distantQuorum(t, {
    tuning: (id) => ({ shouldLead: () => id === preferred }),
  })
  const propose = async (count: number): Promise<void> => {
    for (let index = 0; index < count; index += 1) {
      leader.propose(new Uint8Array(1))
      await clock.advance(10)
    }
  }
  await propose(300)
  preferred = 2
  await t.rejects(propose(300), { code: 'RAFT_NOT_LEADER' })
  await clock.advance(1_000)
  t.equal(follower.raft.status().role, 'leader')
})

t.test('batches in parts among small ones do not inflate the size of fetches', async (t) => {
  const { clock, nodes, leader } = await distantQuorum(t)
  const random = seededRandom(1)
  for (const { link } of nodes) Object.assign(link, { bytesPerMs: 100, delayMs: 170 })
  for (let index = 0; index < 1_500; index += 1) {
    leader.propose(new Uint8Array(random.chance(0.05) ? 19_000 : 53))
    await clock.advance(random() * 17)
  }
  const sizes = nodes.flatMap(({ link }) => link.sent.map((sent) => ('stream' in sent && sent.maxBytes) || 0))
  const largest = Math.max(...sizes)
  t.ok(largest < 80_000, `${largest} bytes cross the link within the request timeout`)
})
