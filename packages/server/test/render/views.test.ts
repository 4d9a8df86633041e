import t from 'tap'
import type { ClusterDescription, QuorumDescription } from '../../src/client/describe.ts'
import { GrowingTable } from '../../src/render/growing-table.ts'
import {
  ageView,
  brokersView,
  clusterView,
  partitionsView,
  quorumView,
  topicsView,
} from '../../src/render/views.ts'

const broker = {
  incarnationId: 'i',
  registeredAt: 3,
  features: [],
  logDirs: [],
  rack: null,
  inControlledShutdown: false,
}
const cluster: ClusterDescription = {
  clusterId: 'my-cluster',
  brokers: [
    {
      ...broker,
      brokerId: 4,
      brokerEpoch: 3,
      endPoints: [{ name: 'P', host: 'a', port: 1, securityProtocol: 0 }],
      rack: 'r1',
      fenced: false,
      replicas: 3,
      leads: 2,
      inSync: 2,
    },
    {
      ...broker,
      brokerId: 5,
      brokerEpoch: 5,
      endPoints: [{ name: 'P', host: 'b', port: 2, securityProtocol: 0 }],
      fenced: true,
      replicas: 3,
      leads: 0,
      inSync: 2,
    },
  ],
  controllers: [],
  features: [],
  topics: 1,
  partitions: 3,
  leaderless: 1,
  reassigning: 0,
  underReplicated: 2,
}
const quorum: QuorumDescription = {
  nodeId: 2,
  directoryId: 'd2',
  clusterId: 'my-cluster',
  term: 7,
  leaderId: 2,
  leaderSilentMs: 0,
  offset: 10,
  stateHash: 5,
  members: [
    { id: 1, directoryId: 'd1', address: 'a:1', isVoter: true, isLeader: false, lag: 1, silentMs: 3.4 },
    { id: 2, directoryId: 'd2', address: 'b:1', isVoter: true, isLeader: true, lag: 0, silentMs: 0 },
    { id: 3, directoryId: 'lost', address: 'c:1', isVoter: true, isLeader: false },
    { id: 3, directoryId: 'new', address: 'c:1', isVoter: false, isLeader: false, lag: 0, silentMs: 9 },
  ],
}

t.test('the cluster on a few lines counts what is wrong', async (t) => {
  t.equal(
    clusterView(cluster, quorum),
    [
      'cluster            my-cluster',
      'active controller  2',
      'epoch              7',
      'controllers        2 of 3 responding, none may fail',
      'brokers            1 of 2 unfenced',
      'topics             1',
      'partitions         3',
      'leaderless         1',
      'under-replicated   2',
    ].join('\n'),
  )
})

t.test('the quorum shows a lost disk, the new one beside it, and that no voter may fail', async (t) => {
  t.equal(
    quorumView(quorum),
    [
      'epoch 7, leader 2, voters: 2 of 3 responding, none may fail',
      'NODE  ROLE      LAG  LAST HEARD  ADDRESS  DIRECTORY',
      '   1  voter       1    3 ms ago  a:1      d1',
      '   2  leader      0    0 ms ago  b:1      d2',
      '   3  voter               never  c:1      lost',
      '   3  observer    0    9 ms ago  c:1      new',
    ].join('\n'),
  )
  const whole = quorum.members.slice(0, 2).concat({ ...quorum.members[0]!, id: 3 })
  t.match(quorumView({ ...quorum, members: whole }), /voters: 3, 1 may fail$/m)
})

t.test('a node that does not lead says what it does not know, and how old its view is', async (t) => {
  const remembered = { ...quorum, nodeId: 1, leaderSilentMs: 35_400, leaderFailure: 'nobody listens at b:1' }
  t.match(
    quorumView(remembered),
    /^The leader does not respond: nobody listens at b:1\.\nNode 1 is not the leader/m,
  )
  t.match(clusterView(cluster, remembered), /^active controller +2 \(not responding\)$/m)
  t.equal(ageView(remembered), 'This data may be stale: node 1 last heard from a leader 35 s ago.')
  t.equal(ageView({ ...remembered, leaderSilentMs: 300 }), undefined)
  t.match(ageView({ nodeId: 1 }), /has not heard from a leader since it started/)
})

t.test('brokers have a line each', async (t) => {
  t.equal(
    brokersView(cluster),
    [
      'BROKER  STATE     ADDRESS  RACK  EPOCH  REPLICAS  LEADS  IN SYNC  STORAGE',
      '     4  unfenced  a:1      r1        3         3      2        2',
      '     5  fenced    b:2                5         3      0        2',
    ].join('\n'),
  )
})

t.test('topics and partitions have a line each, and columns widen as they come', async (t) => {
  const topic = {
    topicId: 't1',
    partitions: 3,
    replicationFactor: 2,
    leaderless: 1,
    underReplicated: 2,
    configs: [{ name: 'retention.ms', value: '5' }],
  }
  const topics = new GrowingTable(topicsView.columns)
  t.strictSame(topics.lines([topicsView.row({ name: 'orders', ...topic })]), [
    'TOPIC   PARTITIONS  REPLICAS  LEADERLESS  UNDER-REPLICATED  CONFIGS',
    'orders           3         2           1                 2  retention.ms=5',
  ])
  t.strictSame(topics.lines([topicsView.row({ name: 'shipments', ...topic })]), [
    'shipments           3         2           1                 2  retention.ms=5',
  ])
  const partition = {
    topic: 'orders',
    topicId: 't1',
    partitionId: 1,
    leader: -1,
    leaderEpoch: 1,
    partitionEpoch: 2,
    replicas: [4, 5],
    isr: [5],
    directories: [],
    removingReplicas: [],
    addingReplicas: [],
    eligibleLeaderReplicas: [],
    lastKnownElr: [],
    leaderRecoveryState: 0,
  }
  t.strictSame(new GrowingTable(partitionsView.columns).lines([partitionsView.row(partition)]), [
    'TOPIC   PARTITION  LEADER  LEADER EPOCH  PARTITION EPOCH  REPLICAS  IN SYNC  OFFLINE',
    'orders          1    none             1                2  4 5       5',
  ])
})
