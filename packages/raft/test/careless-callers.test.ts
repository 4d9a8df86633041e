// Virtual time.
import type { Batch } from '@quorate/base'
import t, { type Test } from 'tap'
import { openRaft, type RaftOptions, type StateMachine } from '../src/index.ts'
import { memoryQuorum } from '../src/testing/index.ts'

/** The only voter of a quorum, which leads, and what a follower gets from it. */
async function openLeader(t: Test, overrides: Partial<RaftOptions> = {}) {
  const leading = Promise.withResolvers<void>()
  const applied: string[] = []
  const stateMachine: StateMachine = {
    apply: (batches) => applied.push(...batches.map(({ payload }) => String(Buffer.from(payload)))),
    leadership: ({ leaderId }) => leaderId === 1 && leading.resolve(),
  }
  const { node } = memoryQuorum({ voters: [1] })
  const raft = openRaft({ ...node(1), stateMachine, ...overrides })
  t.teardown(() => raft.close())
  await leading.promise
  const fetch = async (fetchOffset: number): Promise<readonly Batch[]> => {
    const { clusterId, directoryId: replicaDirectoryId, transport } = node(2)
    const log = { fetchOffset, lastFetchedEpoch: 1, highWatermark: 0 }
    const request = { type: 'fetch', clusterId, epoch: 1, replicaId: 2, replicaDirectoryId, ...log } as const
    const response = await transport.request(
      1,
      { ...request, maxWaitMs: 0, readRound: 0 },
      { timeoutMs: 1_000 },
    )
    return response.type === 'fetch' ? response.batches : []
  }
  return { raft, applied, fetch }
}

t.test('reusing a buffer after its proposal is committed changes nothing', async (t) => {
  const { raft, applied, fetch } = await openLeader(t)
  const buffer = Buffer.from('first')
  const { baseOffset } = raft.propose(buffer)
  await raft.applied(baseOffset + 1)
  buffer.write('other')
  t.equal(applied.at(-1), 'first')
  const [batch] = await fetch(baseOffset)
  t.equal(String(Buffer.from(batch!.payload)), 'first', 'a follower that was away gets the same bytes')
})

t.test('a buffer that is reused for each proposal of a tick is copied each time', async (t) => {
  const { raft, applied } = await openLeader(t)
  const buffer = Buffer.alloc(5)
  for (const text of ['one  ', 'two  ', 'three']) {
    buffer.write(text)
    raft.propose(buffer)
  }
  buffer.fill(0)
  await raft.applied(raft.nextOffset)
  t.same(applied.slice(-3), ['one  ', 'two  ', 'three'])
})

t.test('an invalid proposal is refused, and the node keeps running', async (t) => {
  const { raft, applied } = await openLeader(t)
  const refused = { code: 'RAFT_OPTIONS_INVALID' }
  t.throws(() => raft.propose('text' as never), refused)
  for (const count of [0, -1, 1.5, Number.NaN, 2 ** 32]) {
    t.throws(() => raft.propose(Buffer.from('x'), { count }), refused, `count ${count}`)
  }
  for (const timestampMs of [-1, 0.5, Number.NaN, 2 ** 53]) {
    t.throws(() => raft.propose(Buffer.from('x'), { timestampMs }), refused, `timestampMs ${timestampMs}`)
  }
  t.match(await raft.submit(Buffer.from('next')), { status: 'committed' })
  t.equal(applied.at(-1), 'next')
})

/** Options of one of three voters, whose others do not run. */
const options = (): RaftOptions => ({
  ...memoryQuorum().node(1),
  stateMachine: { apply: () => undefined, leadership: () => undefined },
})

t.test('a voter among the options that is changed after the call changes nothing', async (t) => {
  const voter = { id: 1, directoryId: 'd1', endpoints: { quorum: 'a:1' } }
  await using raft = openRaft({ ...options(), voters: [voter, 2] })
  voter.directoryId = 'd2'
  voter.endpoints.quorum = 'b:2'
  t.same(raft.status().voters[0], { id: 1, directoryId: 'd1', endpoints: { quorum: 'a:1' } })
})

t.test('an option is read once, so that what was checked is what is used', async (t) => {
  const names = ['one', 'another', undefined]
  const given = Object.defineProperty(options(), 'clusterId', { get: () => names.shift() })
  await using raft = openRaft(given)
  t.equal(raft.status().clusterId, 'one')
  t.equal(names.length, 2)
})

t.test('a state machine that works later, by returning a promise, stops the node', async (t) => {
  const later = (): never => Promise.reject(new Error('nobody would hear of this')) as never
  const done = (): void => undefined
  for (const stateMachine of [
    { apply: later, leadership: done },
    { apply: done, leadership: later },
  ]) {
    await using raft = openRaft({ ...options(), voters: [1], stateMachine })
    t.match(await raft.failed, { code: 'RAFT_STATE_MACHINE_INVALID', message: /promise/ })
  }
})

t.test('a metrics port that throws is reported, and the node keeps running', async (t) => {
  const lines: string[] = []
  const fail = () => {
    throw new Error('no connection')
  }
  const log = (_fields: object, message: string) => void lines.push(message)
  const { raft } = await openLeader(t, {
    metrics: { set: fail, add: fail, record: fail },
    logger: { debug: log, info: log, warn: log, error: log },
  })
  t.match(await raft.submit(Buffer.from('x')), { status: 'committed' })
  t.equal(lines.filter((line) => line.includes('metrics')).length, 1)
})

t.test('a logger that throws costs its lines, and nothing else', async (t) => {
  const fail = () => {
    throw new Error('the disk is full')
  }
  const logger = { debug: fail, info: fail, warn: fail, error: fail }
  const { raft } = await openLeader(t, { logger })
  t.match(await raft.submit(Buffer.from('x')), { status: 'committed' })
})

t.test('console is a logger', async (t) => {
  const lines = t.capture(console, 'info')
  const { raft } = await openLeader(t, { logger: console })
  t.equal(raft.leadership.leaderId, 1)
  t.match(
    lines().map(({ args }) => args),
    [[{ epoch: 1, leaderId: 1 }, 'leadership']],
  )
})
