import { silentLogger } from '@quorate/base'
import t, { type Test } from 'tap'
import { DeliveryError, openRaft, type RaftLog, type RaftNode, type RaftTransport } from '../../src/index.ts'
import { manualClock, memoryLog, memoryQuorum, seededRandom } from '../../src/testing/index.ts'
import { voteWithoutDirectory, withoutDirectories } from '../node/without-directories.ts'

/** A quorum whose first leader wrote 60 KB before the record that names the directories of the others. */
async function earlyWrites(t: Test, ids: readonly number[]) {
  const clock = manualClock()
  const quorum = memoryQuorum({ clock, random: seededRandom(1) })
  /** Opens node `id` on `log`. Its fetches fail once that log has `maxOffset` records. */
  function open(id: number, directoryId: string, log: RaftLog, maxOffset = Infinity): RaftNode {
    const { transport, ...options } = quorum.node(id)
    const request: RaftTransport['request'] = async (to, sent, limits) => {
      if (sent.type === 'fetch' && sent.fetchOffset >= maxOffset)
        throw new DeliveryError('unreachable', 'cut off')
      return transport.request(to, sent, limits)
    }
    const stateMachine = { apply() {}, leadership() {} }
    const raft = openRaft({
      ...options,
      directoryId,
      log,
      stateMachine,
      logger: silentLogger,
      transport: withoutDirectories({ ...transport, request }),
    })
    t.teardown(() => clock.settle(raft.close()))
    return raft
  }
  const leave = ids.includes(3) ? undefined : voteWithoutDirectory(quorum.network.transport(3))
  const nodes = ids.map((id) => open(id, `old-${id}`, memoryLog()))
  const writeFirst = async (node: RaftNode): Promise<RaftNode> => {
    for await (const { role } of node.roles()) if (role === 'leader') break
    await node.submit(Buffer.alloc(60_000))
    return node
  }
  const leader = await clock.settle(Promise.race(nodes.map(writeFirst)))
  leave?.()
  await clock.advance(100)
  return { clock, network: quorum.network, open, leader, followers: nodes.filter((node) => node !== leader) }
}

t.test('wiped voters that have fetched a prefix elect no leader, also after restarts', async (t) => {
  const { clock, network, open, leader, followers } = await earlyWrites(t, [1, 2, 3])
  const disks = followers.map(({ id }) => ({ id, log: memoryLog() }))
  let nodes = followers
  for (let start = 0; start < 3; start += 1) {
    await clock.settle(Promise.all(nodes.map((node) => node.close())))
    nodes = disks.map(({ id, log }) => open(id, `new-${id}`, log, 1))
    await clock.advance(2_000)
    network.isolate(leader.id)
    for (const node of nodes)
      t.match(node.status(), { epoch: leader.status().epoch, endOffset: 2, vote: undefined })
  }
})

t.test('a late voter that restarts with a prefix still votes, and can lead later', async (t) => {
  const { clock, network, open, leader, followers } = await earlyWrites(t, [1, 2])
  const log = memoryLog()
  const first = open(3, 'late', log, 1)
  await clock.advance(100)
  t.equal(log.endOffset, 2)
  await clock.settle(first.close())
  network.isolate(leader.id)
  open(3, 'late', log)
  await clock.advance(2_000)
  t.equal(await clock.settle(followers[0]!.transferLeadership(3)), 3)
})

for (const place of ['instance', 'prototype'])
  t.test(`a wrapper of write on the ${place} gets no abstention`, async (t) => {
    const { clock, open } = await earlyWrites(t, [1, 2])
    const log = memoryLog()
    open(3, 'late', log, 1)
    t.capture(place === 'instance' ? log : Object.getPrototypeOf(log), 'write', Reflect.get(log, 'write'))
    await clock.advance(100)
    t.same([log.endOffset, log.hardState?.vote], [2, undefined])
  })

t.test('a wrapper that finds an abstention sees no other vote in that epoch', async (t) => {
  const { clock, open, leader } = await earlyWrites(t, [1, 2])
  const log = memoryLog()
  const first = open(3, 'late', log, 1)
  await clock.advance(100)
  await clock.settle(first.close())
  log.write = log.write.bind(log)
  const late = open(3, 'late', log)
  await clock.advance(2_000)
  t.match(late.status(), { endOffset: leader.status().endOffset, vote: { id: 2 ** 31 - 1 } })
  t.equal(log.hardState?.vote?.id, 2 ** 31 - 1)
  t.equal(await clock.settle(leader.transferLeadership(3)), 3, 'and the voter can lead in the next')
})
