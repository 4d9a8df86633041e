// A broker was unregistered while its partition was being moved, and the unfinished copy became the leader.
import t from 'tap'
import { waitingOf } from '../../src/operations/partitions/waiting.ts'
import { TestCluster } from '../plane/cluster.ts'

/** Broker 1 copies a partition, and all its original replicas are stopped. */
function moving(originals = [2], configs: readonly object[] = []) {
  const cluster = new TestCluster({ haveStorage: true })
  cluster.create('a', [originals], configs)
  cluster.reassign('a', 0, [1])
  for (const id of originals) cluster.beat(id, { wantFence: true })
  const { topicId } = cluster.partition('a')
  return {
    cluster,
    partition: () => cluster.partition('a'),
    waiting: () => waitingOf(cluster.image, cluster.partition('a')),
    unregister: (brokerId: number) => cluster.run('unregisterBroker', { brokerId }),
    hold: () =>
      cluster.run('holdPartitions', { restoredAt: null, partitions: [{ topicId, partitionId: 0 }] }),
    elect: () => cluster.run('electLeaders', { election: 'unclean', topicPartitions: null }),
    report: (brokerId: number, endOffset: number) => {
      const { leaderEpoch } = cluster.partition('a')
      const logs = [{ topicId, partitionId: 0, leaderEpoch, lastEpoch: 0, endOffset }]
      const { brokerEpoch } = cluster.image.brokers.get(brokerId)!
      cluster.run('reportLogEnds', { brokerId, brokerEpoch, logs })
    },
  }
}

for (const isHeld of [false, true]) {
  const kind = isHeld ? 'a held partition' : 'a partition'

  t.test(`${kind} with only an unfinished copy waits for its unregistered broker`, async (t) => {
    const { cluster, partition, waiting, unregister, hold, report } = moving()
    if (isHeld) hold()
    t.match(waiting().message, /unregister 2, and then quorate elect-leaders/)
    unregister(2)
    report(1, 36)
    t.equal(partition().leader, -1)
    t.same(waiting().brokers, [2])
    t.match(waiting().message, /unfinished copies; start it, .* --election-type unclean/)
    cluster.register(2)
    cluster.beat(2)
    report(1, 36)
    report(2, 2_000)
    t.equal(partition().leader, 2)
    t.same(partition().addingReplicas, [1])
  })

  t.test(`an unclean election lets the unfinished copy of ${kind} lead`, async (t) => {
    const { cluster, partition, unregister, hold, elect, report } = moving()
    if (isHeld) hold()
    unregister(2)
    t.notMatch(JSON.stringify(elect()), /error/)
    report(1, 36)
    cluster.sync('a', 0, [1])
    t.same([partition().leader, partition().replicas], [1, [1]])
  })

  for (const when of ['before', 'after'])
    t.test(
      `a copy of ${kind} that is abandoned ${when} the unregistration leads only if elected`,
      async (t) => {
        const { cluster, partition, waiting, unregister, hold, elect, report } = moving()
        if (isHeld) hold()
        if (when === 'after') unregister(2)
        t.notMatch(JSON.stringify(cluster.reassign('a', 0, [3])), /error/)
        if (when === 'before') unregister(2)
        report(1, 36)
        report(3, 0)
        t.same([partition().leader, waiting().brokers], [-1, [2]])
        elect()
        report(1, 36)
        report(3, 0)
        t.equal(partition().leader, 1)
        cluster.sync('a', 0, [1, 3])
        t.same(partition().replicas, [3])
      },
    )

  t.test(`an abandoned copy of ${kind} can be elected without the target`, async (t) => {
    const { cluster, partition, unregister, hold, elect, report } = moving()
    if (isHeld) hold()
    cluster.reassign('a', 0, [3])
    unregister(2)
    unregister(3)
    report(1, 36)
    t.equal(partition().leader, -1)
    elect()
    report(1, 36)
    t.equal(partition().leader, 1)
  })
}

t.test('an unclean election fails, and accepts no held copy, while its broker is stopped', async (t) => {
  const { cluster, partition, unregister, hold, elect, report } = moving()
  hold()
  unregister(2)
  cluster.beat(1, { wantFence: true })
  t.match(elect(), { topics: [{ partitions: [{ error: 'ELIGIBLE_LEADERS_NOT_AVAILABLE' }] }] })
  cluster.beat(1)
  report(1, 36)
  t.equal(partition().leader, -1)
})

t.test('a topic that allows unclean elections does not wait for an original replica', async (t) => {
  const { partition, unregister, hold, report } = moving(
    [2],
    [{ name: 'unclean.leader.election.enable', value: 'true' }],
  )
  hold()
  unregister(2)
  report(1, 36)
  t.equal(partition().leader, 1)
})

t.test('an added replica is compared with a registered original one, and leads if it is newer', async (t) => {
  const { cluster, partition, unregister, report } = moving([3, 2])
  unregister(2)
  cluster.register(3, { hasLockedLogDirs: true })
  cluster.beat(3)
  report(3, 0)
  report(1, 36)
  t.equal(partition().leader, 1)
})
