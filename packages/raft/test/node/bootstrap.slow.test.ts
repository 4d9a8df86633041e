import { silentLogger as logger, sleep } from '@quorate/base'
import t, { type Test } from 'tap'
import {
  DeliveryError,
  isControlBatch,
  openRaft,
  type RaftNode,
  type RaftOptions,
  type RaftRequest,
  type RaftTransport,
  recoverAsSingleVoter,
} from '../../src/index.ts'
import { manualClock, memoryLog, memoryQuorum, seededRandom } from '../../src/testing/index.ts'
import { withoutDirectories } from './without-directories.ts'

/** Opens nodes under default settings. A node keeps its log and directory, unless the options replace them. */
function cluster(t: Test, wrap = (transport: RaftTransport) => transport) {
  const clock = manualClock()
  const quorum = memoryQuorum({ clock, random: seededRandom(1) })
  const network = { drops: (_from: number, _request: RaftRequest): boolean => false }
  function open(id: number, options: Partial<RaftOptions> = {}) {
    const { transport, ...node } = quorum.node(id)
    const words: string[] = []
    const raft = openRaft({
      ...node,
      transport: wrap({
        ...transport,
        request: async (to, request, limits) => {
          if (network.drops(id, request)) throw new DeliveryError('unreachable', 'dropped')
          return transport.request(to, request, limits)
        },
      }),
      stateMachine: {
        apply: (batches) => {
          for (const batch of batches)
            if (!isControlBatch(batch)) words.push(Buffer.from(batch.payload).toString())
        },
        leadership: () => undefined,
      },
      ...options,
    })
    t.teardown(() => clock.settle(raft.close()))
    return Object.assign(raft, { words })
  }
  const close = (...nodes: RaftNode[]) => clock.settle(Promise.all(nodes.map((node) => node.close())))
  const write = async (node: RaftNode, word: string) =>
    (await clock.settle(node.submit(Buffer.from(word)))).status
  const emptied = (id: number) => ({ directoryId: `new-${id}`, log: memoryLog() })
  return { clock, network, open, close, write, emptied, diskOf: quorum.node }
}

const leaderOf = <Node extends RaftNode>(nodes: readonly Node[]) =>
  nodes.find((node) => node.status().role === 'leader')

t.test('a first start waits for the last voter, names it, and warns of nothing', async (t) => {
  const emitted = t.capture(process, 'emitWarning')
  const { clock, open, write } = cluster(t)
  const nodes = [open(1), open(2)]
  await clock.advance(60_000)
  for (const node of nodes) {
    t.match(node.status(), { epoch: 0, awaitedVoters: [3] })
    const { error } = (await node.submit(Buffer.from('early'))) as { error: Error }
    t.match(error, { code: 'RAFT_NOT_LEADER', message: /the first election waits for voter 3;/ })
  }

  nodes.push(open(3))
  await clock.advance(200)

  t.equal(await write(leaderOf(nodes)!, 'late'), 'committed')
  for (const node of nodes) t.equal(node.status().awaitedVoters, undefined)
  t.strictSame(emitted(), [])
})

t.test('a new cluster can list fewer voters instead, and add the others', async (t) => {
  const { clock, open, close, write } = cluster(t)
  const waiting = [open(1), open(2)]
  await clock.advance(5_000)
  await close(...waiting)

  const nodes = [1, 2].map((id) => open(id, { voters: [1, 2] }))
  await clock.advance(1_000)
  const leader = leaderOf(nodes)!
  await write(leader, 'one')
  const third = open(3, { joins: true })
  await clock.settle(leader.addVoter({ id: 3, directoryId: third.status().directoryId }))

  t.equal(await clock.settle(leader.transferLeadership(3)), 3)
  t.same(third.words, ['one'])
})

t.test('a first start also waits for a listed voter that was opened to join', async (t) => {
  const { clock, open, close } = cluster(t)
  const [first, second, third] = [open(1), open(2), open(3, { joins: true })]
  await clock.advance(60_000)
  t.match(first.status(), { epoch: 0, awaitedVoters: [3] })

  await close(third)
  const nodes = [first, second, open(3)]
  await clock.advance(1_000)
  t.ok(leaderOf(nodes))
})

t.test('a first start allows a distant voter the request timeout', async (t) => {
  const { clock, open } = cluster(t, (transport) => ({
    ...transport,
    async request(to, request, limits) {
      const isDistant = to === 3 || (request.type === 'vote' && request.candidateId === 3)
      if (isDistant) await sleep(clock, 500)
      return transport.request(to, request, limits)
    },
  }))
  const nodes = [1, 2, 3].map((id) => open(id, { electionTimeoutMs: 150, requestTimeoutMs: 1_000 }))
  await clock.advance(2_000)
  t.ok(leaderOf(nodes))
})

t.test('a first start names a voter that does not list itself', async (t) => {
  const { clock, open } = cluster(t)
  const [first] = [open(1), open(2), open(3, { voters: [1, 2] })]
  await clock.advance(10_000)
  t.match(first.status(), { epoch: 0, awaitedVoters: [3] })
})

t.test('an emptied voter with an outdated list also waits for the voters that another lists', async (t) => {
  const { clock, open, close, write, emptied } = cluster(t)
  const nodes = [open(1, { voters: [1, 2] }), open(2), open(3)]
  await clock.advance(2_000)
  t.equal(await write(leaderOf(nodes)!, 'one'), 'committed', 'the longest list begins the quorum')
  t.equal(nodes[0]!.status().voters.length, 3)
  await close(...nodes)

  const empty = [open(1, { voters: [1, 2], ...emptied(1) }), open(2, emptied(2))]
  await clock.advance(60_000)

  for (const node of empty) t.match(node.status(), { epoch: 0, awaitedVoters: [3] })
})

t.test('waitForAllVoters accepts only true', async (t) => {
  const { open } = cluster(t)
  const emitted = t.capture(process, 'emitWarning')
  open(1, { waitForAllVoters: true })
  t.strictSame(emitted(), [])
  t.throws(() => open(2, { waitForAllVoters: false }), {
    code: 'RAFT_OPTIONS_INVALID',
    message: /waitForAllVoters must be true or absent: the first election always waits/,
  })
})

for (const [record, wrap] of [
  ['directories', undefined],
  ['ids alone', withoutDirectories],
] as const)
  for (const behindOffset of [0, 1, 2])
    t.test(
      `an emptied voter elects no log of ${behindOffset} records that lacks a commit, if the first record has ${record}`,
      async (t) => {
        const warnings = t.capture(process, 'emitWarning')
        const { clock, network, open, close, write, emptied, diskOf } = cluster(t, wrap)
        // The voter that stays behind never learns of a commit, nor of the directory of the other follower.
        let behindId: number | undefined
        network.drops = (from, request) => {
          if (request.type !== 'fetch') return false
          behindId ??= from
          return from === behindId ? request.fetchOffset >= behindOffset : !isBehindDone()
        }
        const nodes = [1, 2, 3].map((id) => open(id, { fetchMaxBytes: 1 }))
        const isBehindDone = (): boolean => nodes[behindId! - 1]!.status().endOffset >= behindOffset
        while (leaderOf(nodes) === undefined) await clock.advance(1)
        const leader = leaderOf(nodes)!
        t.equal(await write(leader, 'one'), 'committed')
        const lost = nodes.find(({ id }) => id !== leader.id && id !== behindId)!
        t.equal(nodes[behindId! - 1]!.status().endOffset, behindOffset)
        network.drops = () => true
        await close(...nodes)
        network.drops = () => false

        const others = [open(behindId!), open(lost.id, emptied(lost.id))]
        await clock.advance(60_000)
        t.equal(leaderOf(others), undefined)

        others.push(open(leader.id))
        await clock.advance(5_000)
        if (wrap !== undefined && behindOffset === 0) {
          // No log has the directory of the voter that never fetched, so it may be a second lost disk.
          t.equal(leaderOf(others), undefined)
          t.match(warnings().at(-1), {
            args: [/recover from the voter/, { code: 'VOTER_DIRECTORY_UNKNOWN' }],
          })
          await close(others.pop()!)
          const { log, directoryId } = diskOf(leader.id)
          const voter = { id: leader.id, directoryId }
          await recoverAsSingleVoter({ log, voter, reason: 'a test', acceptDataLoss: true })
          others.push(open(leader.id))
          await clock.advance(5_000)
        }
        for (const node of others) t.same(node.words, ['one'], 'the voter with the commit returns')
      },
    )

t.test('empty voters do not replace a log whose voter knows of no commit', async (t) => {
  const { clock, network, open, close, emptied } = cluster(t)
  const nodes = [1, 2, 3].map((id) => open(id))
  // To the others, the leader's log looks like that of a follower whose last fetch has committed it.
  network.drops = (_, { type }) => type === 'fetch'
  while (leaderOf(nodes) === undefined) await clock.advance(1)
  const leader = leaderOf(nodes)!
  void leader.submit(Buffer.from('one'))
  await clock.advance(10)
  await close(...nodes)
  network.drops = () => false
  const others = nodes.filter((node) => node !== leader).map(({ id }) => open(id, { ...emptied(id), logger }))
  const survivor = open(leader.id, { logger })

  await clock.advance(60_000)

  t.equal(leaderOf([survivor, ...others]), undefined)
  t.match(survivor.status(), { endOffset: 3, quorumId: undefined })
})

t.test('a voter that lists only itself adds no other until it is restarted with a longer list', async (t) => {
  const { clock, open, close, write, emptied } = cluster(t)
  const emitted = t.capture(process, 'emitWarning')
  const alone = open(1, { voters: [1] })
  const second = open(2, { voters: [1], joins: true })
  await clock.advance(1_000)
  await write(alone, 'one')
  const voter = { id: 2, directoryId: second.status().directoryId }
  const unlisted = { code: 'RAFT_VOTER_UNLISTED', message: /restart it with node 2 in its list/ }
  for (const _ of [1, 2]) await t.rejects(alone.addVoter(voter), unlisted)
  t.match(emitted(), { length: 1, 0: { args: [unlisted.message, { code: unlisted.code }] } })
  await clock.settle(
    alone.addVoter({ id: 1, directoryId: alone.status().directoryId, endpoints: { a: 'b' } }),
  )
  await close(alone)

  const listed = open(1, { voters: [1, 2] })
  await clock.advance(1_000)
  await clock.settle(listed.addVoter(voter))
  await close(listed)

  t.match(await clock.settle(open(1, { voters: [1], logger }).failed), unlisted, 'it refuses to start')
  const empty = open(1, { voters: [1, 2], ...emptied(1), logger })
  await clock.advance(60_000)
  t.equal(empty.status().role, 'unattached', 'an empty disk starts no quorum')
  await close(empty)
  for (const options of [{ voters: [1, 2] }, { voters: [1], joins: true }]) {
    const again = open(1, options)
    await clock.advance(5_000)
    t.equal(await write(leaderOf([again, second])!, 'more'), 'committed')
    t.equal(again.words[0], 'one')
    await close(again)
  }
})
