import t, { type Test } from 'tap'
import { coreConfig } from '../../src/core.ts'
import type { RaftOptions } from '../../src/index.ts'
import { type TestNode, testQuorum } from './test-quorum.ts'

const electionTimeoutMs = 1_000
const timing = { electionTimeoutMs, fetchTimeoutMs: 2_000, fetchMaxWaitMs: 500 }

/** Three voters, whose state machines pause while their ids are in `paused`. */
async function pausable(t: Test) {
  const quorum = await testQuorum(t, timing)
  const [paused, leading] = [new Map<number, PromiseWithResolvers<void>>(), new Set<number>()]
  await quorum.close(...quorum.nodes)
  const nodes = quorum.nodes.map(({ raft: { id }, log }) => {
    const stateMachine: RaftOptions['stateMachine'] = {
      apply() {},
      leadership: ({ leaderId }) => void (leaderId === id ? leading.add(id) : leading.delete(id)),
      ready: () => paused.get(id)?.promise,
    }
    return quorum.open(id, { log, stateMachine })
  })
  await quorum.clock.advance(3_000)
  const leader = nodes.find(({ raft }) => leading.has(raft.id))!
  const pause = async (...some: TestNode[]) => {
    for (const { raft } of some) paused.set(raft.id, Promise.withResolvers())
    leader.raft.propose(Buffer.from('waits'))
    await quorum.clock.advance(electionTimeoutMs)
  }
  const resume = ({ raft: { id } }: TestNode) => {
    paused.get(id)!.resolve()
    paused.delete(id)
  }
  return { ...quorum, leader, followers: nodes.filter((node) => node !== leader), leading, pause, resume }
}

for (const index of [0, 1])
  for (const ending of ['closes', 'is cut off', 'transfers'] as const)
    t.test(`paused follower ${index + 1} is not elected when the leader ${ending}`, async (t) => {
      const { clock, network, leader, followers, leading, pause, close } = await pausable(t)
      const [paused, healthy] = [followers[index]!, followers[1 - index]!]
      await pause(paused)
      const { epoch } = leader.raft.status()
      if (ending === 'closes') await close(leader)
      else if (ending === 'transfers') await clock.settle(leader.raft.transferLeadership())
      else network.isolate(leader.raft.id)
      await clock.advance(4_000)
      t.ok(leading.has(healthy.raft.id))
      t.equal(healthy.raft.status().epoch, epoch + 1, 'in one election')
    })

t.test('a paused voter that is elected hands over', async (t) => {
  const { clock, leader, followers, leading, pause } = await pausable(t)
  const paused = followers[0]!
  await pause(paused)
  for (const attempt of [1, 2, 3, 4, 5, 6]) {
    const current = [leader, ...followers].find(({ raft }) => leading.has(raft.id))!
    t.equal(await clock.settle(current.raft.transferLeadership(paused.raft.id)), paused.raft.id)
    await clock.advance(5 * electionTimeoutMs)
    t.equal(leading.size, 1, `a state machine leads after attempt ${attempt}`)
    t.not(paused.raft.status().role, 'leader')
  }
})

t.test('a leader that is paused hands over, unless no voter is fit', async (t) => {
  const { clock, leader, followers, leading, pause, resume } = await pausable(t)
  await pause(leader, ...followers)
  const { epoch } = leader.raft.status()
  await clock.advance(30_000)
  t.match(leader.raft.status(), { role: 'leader', epoch })
  resume(followers[1]!)
  await clock.advance(2 * electionTimeoutMs)
  t.ok(leading.has(followers[1]!.raft.id))
})

t.test('the leader stays while no voter should lead', async (t) => {
  const { clock, leader } = await testQuorum(t, { shouldLead: () => false })
  const { epoch } = leader.raft.status()
  await clock.advance(20_000)
  t.match(leader.raft.status(), { role: 'leader', epoch })
})

t.test('the leader shows how far each replica has applied', async (t) => {
  const { leader, followers, pause } = await pausable(t)
  const before = leader.raft.status().highWatermark
  await pause(followers[0]!)
  const [paused, healthy] = followers.map(({ raft }) =>
    leader.raft.status().replicas.find(({ id }) => id === raft.id),
  )
  t.match(paused, { lag: 0, appliedOffset: before, isUnfit: true })
  t.match(healthy, { lag: 0, appliedOffset: before + 1, isUnfit: undefined })
})

t.test('a state machine whose `ready` is async gets every batch', async (t) => {
  const applied: number[] = []
  let calls = 0
  const ready = async () => {
    if (++calls > 1_000) throw new Error('Raft asks without applying')
  }
  const apply = (batches: readonly object[]) => void applied.push(batches.length)
  const { leader, nodes, write } = await testQuorum(t, { stateMachine: { apply, leadership() {}, ready } })
  t.equal(await write('second'), 'committed')
  t.equal(leader.raft.status().appliedOffset, leader.raft.status().highWatermark)
  t.same(
    nodes.flatMap(({ failure }) => failure ?? []),
    [],
  )
})

t.test('fetchMaxWaitMs defaults to a quarter of fetchTimeoutMs, up to 500', async (t) => {
  const identity = { id: 1, directoryId: 'disk', clusterId: 'test', voters: [1] }
  t.same(
    [500, 1_000, 2_000, 10_000].map(
      (fetchTimeoutMs) => coreConfig({ ...identity, fetchTimeoutMs }).fetchMaxWaitMs,
    ),
    [125, 250, 500, 500],
  )
})
