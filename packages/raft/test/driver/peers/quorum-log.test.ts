import { openMemoryLog } from '@quorate/log/memory'
import { manualClock } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import {
  DeliveryError,
  openRaft,
  type RaftOptions,
  type RaftRequestHandler,
  type RaftTransport,
} from '../../../src/index.ts'

/** Node 1 of three, whose others answer as `request` says, and the lines it writes. */
async function openNode(t: Test, request: RaftTransport['request'], overrides: Partial<RaftOptions> = {}) {
  const clock = manualClock()
  const lines: { level: string; message: string; fields: object }[] = []
  const level = (name: string) => (fields: object, message: string) =>
    void lines.push({ level: name, message, fields })
  let handler: RaftRequestHandler | undefined
  const raft = openRaft({
    id: 1,
    directoryId: 'd1',
    clusterId: 'c',
    voters: [1, 2, 3],
    log: await openMemoryLog(),
    transport: {
      request,
      serve: (given) => {
        handler = given
        return () => undefined
      },
    },
    stateMachine: { apply: () => undefined, leadership: () => undefined },
    clock,
    random: () => 0.5,
    logger: { debug: () => undefined, info: level('info'), warn: level('warn'), error: level('error') },
    ...overrides,
  })
  t.teardown(() => raft.close())
  const saying = (message: string) => lines.filter((line) => line.message === message)
  return { raft, clock, saying, serve: () => handler! }
}

/** Nobody listens where node 2 was, and the name of node 3 is not known. */
const unreachable: RaftTransport['request'] = async (to) => {
  const [reason, why] =
    to === 2
      ? (['refused', 'nobody listens at b:9093'] as const)
      : (['unreachable', 'getaddrinfo ENOTFOUND c'] as const)
  throw new DeliveryError(reason, `no answer from node ${to}`, { cause: new Error(why) })
}

t.test('a node that finds no quorum logs why after a while, and then every ten seconds', async (t) => {
  const { clock, saying } = await openNode(t, unreachable)
  await clock.advance(1_900)
  t.same(saying('looking for a quorum'), [])
  await clock.advance(3_000)
  t.match(saying('looking for a quorum'), [
    {
      level: 'warn',
      fields: { epoch: 0, others: { 2: 'nobody listens at b:9093', 3: 'getaddrinfo ENOTFOUND c' } },
    },
  ])
  await clock.advance(60_000)
  const { length } = saying('looking for a quorum')
  t.ok(length >= 6 && length <= 7, `${length} lines in a minute`)
})

t.test('a follower that loses its leader and finds no majority writes that once', async (t) => {
  const { clock, saying, serve } = await openNode(t, unreachable)
  await serve()({ type: 'begin-quorum-epoch', clusterId: 'c', epoch: 1, leaderId: 2, voterId: 1 })
  await clock.advance(20_000)
  t.same(
    saying('leadership').map(({ fields }) => fields),
    [
      { epoch: 1, leaderId: 2, role: 'follower' },
      { epoch: 1, leaderId: undefined, role: 'follower' },
    ],
  )
  t.equal(saying('looking for a quorum').length, 2)
})

t.test('a node with the id of the leader logs why it finds no quorum', async (t) => {
  const refusal = { epoch: 1, error: 'NOT_LEADER', leaderId: 1 } as const
  const { clock, saying } = await openNode(t, async (_, { type }) =>
    type === 'fetch'
      ? { type, ...refusal, highWatermark: 0, batches: [] }
      : { type: 'vote', ...refusal, granted: false },
  )
  await clock.advance(5_000)
  t.match(saying('looking for a quorum'), [
    { fields: { others: { 2: /^it follows another node with id 1/ } } },
  ])
})

t.test('a leader that does without one voter looks for no quorum', async (t) => {
  const { raft, clock, saying, serve } = await openNode(t, async (_to, request, options) =>
    request.type === 'vote'
      ? { type: 'vote', epoch: request.epoch, granted: true }
      : unreachable(3, request, options),
  )
  for (let ms = 0; ms < 30_000 && raft.status().role !== 'leader'; ms += 500) await clock.advance(500)
  t.equal(raft.status().role, 'leader')
  const lines = saying('looking for a quorum').length
  const fetch = {
    type: 'fetch',
    clusterId: 'c',
    epoch: 1,
    replicaId: 2,
    replicaDirectoryId: 'd2',
    fetchOffset: 0,
    lastFetchedEpoch: 0,
    highWatermark: 0,
    maxWaitMs: 100,
    readRound: 0,
  } as const
  for (let ms = 0; ms < 10_000; ms += 500) {
    void serve()(fetch)
    await clock.advance(500)
  }
  t.equal(raft.status().role, 'leader')
  t.equal(saying('looking for a quorum').length, lines)
})
