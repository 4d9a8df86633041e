import { silentLogger } from '@quorate/base'
import t from 'tap'
import { earlyFencingHealth } from '../../src/operations/brokers/early-fencing-health.ts'
import { TestCluster } from './cluster.ts'

const unclean = 'unclean.leader.election.enable'

/** Broker 1 leads three partitions, which take two transactions to move. */
function watched() {
  const cluster = new TestCluster({ partitionsInTurn: 2 })
  cluster.create('a', [
    [1, 2, 3],
    [1, 2, 3],
    [1, 3, 2],
  ])
  const epochOf = (id: number) => cluster.image.brokers.get(id)!.brokerEpoch
  const report = (more: object = {}, brokerId = 2) =>
    cluster.run('reportUnreachable', {
      brokerId,
      brokerEpoch: epochOf(brokerId),
      peerId: 1,
      peerEpoch: epochOf(1),
      ...more,
    }) as { prompt?: number }
  const check = earlyFencingHealth()
  /** The warnings since the last call, and the gauge. */
  const health = (create = check) => {
    const lines: object[] = []
    const logger = { ...silentLogger, warn: (fields: object) => void lines.push(fields) }
    const { gauges } = create({ image: cluster.image, nowMs: 0, term: cluster.term, isLeader: true, logger })
    return { lines, count: gauges[0]!.value }
  }
  health()
  const configure = (resourceType: number, resourceName: string, value: string) =>
    cluster.run('legacyAlterConfigs', {
      resources: [{ resourceType, resourceName, configs: [{ name: unclean, value }] }],
    })
  return { cluster, report, health, configure, isFenced: () => cluster.image.brokers.get(1)!.fenced }
}

t.test('the first report only prompts a heartbeat, and the second moves every leadership', async (t) => {
  const { cluster, report, isFenced } = watched()
  cluster.upMs = 1_500
  const prompted = report()
  t.same([isFenced(), cluster.image.silences.get(1)], [false, { brokerId: 1, silentMs: 1_500 }])
  t.same(report(prompted), {})
  t.same([isFenced(), [0, 1, 2].map((id) => cluster.partition('a', id).leader)], [true, [2, 2, 3]])
})

t.test('first reports fence nothing, however many brokers send them and however late', async (t) => {
  const { cluster, report, isFenced } = watched()
  const prompted = report()
  const { end } = cluster
  cluster.upMs = 5_000
  cluster.run('fenceSilentBrokers', { brokerId: 0 })
  const noted = cluster.end - end
  t.same([report({}, 3), report(), isFenced(), cluster.end - end], [prompted, prompted, false, noted])
})

t.test('a heartbeat refutes a prompt, also once another broker has prompted again', async (t) => {
  const { cluster, report, isFenced } = watched()
  const prompted = report()
  cluster.beat(1)
  t.same([report(prompted), isFenced()], [{}, false])
  t.not(report({}, 3).prompt, prompted.prompt)
  t.same([report(prompted), isFenced()], [{}, false])
})

t.test('a new controller prompts again, unless it has heard the broker', async (t) => {
  const { cluster, report, isFenced } = watched()
  const first = report()
  cluster.failOver()
  const second = report(first)
  t.ok(second.prompt! > first.prompt!)
  cluster.failOver()
  cluster.beat(1)
  t.same([report(second), isFenced()], [{}, false])
})

t.test('a report with an old epoch of either broker changes nothing', async (t) => {
  const { cluster, report } = watched()
  const prompted = report()
  const { end } = cluster
  t.match(report({ ...prompted, brokerEpoch: -1 }), { code: 'STALE_BROKER_EPOCH' })
  t.same(
    [report({ ...prompted, peerEpoch: -1 }), report({ ...prompted, peerId: 9 }), cluster.end],
    [{}, {}, end],
  )
})

for (const failsOver of [false, true])
  t.test(
    `another process with the id waits for the whole session${failsOver ? ', also under a new controller' : ''}`,
    async (t) => {
      const { cluster, report } = watched()
      report(report())
      if (failsOver) cluster.failOver()
      const register = () => cluster.register(1, { logDirs: ['another disk'] })
      cluster.upMs = 9_000
      t.match(register(), { code: 'DUPLICATE_BROKER_REGISTRATION' })
      cluster.upMs += 1
      t.match(register(), { brokerEpoch: Number })
    },
  )

t.test('each early fencing is logged once with its reporter, and counted', async (t) => {
  const { cluster, report, health } = watched()
  for (const reporterId of [2, 3]) {
    const prompted = report()
    report(prompted, reporterId)
    report(prompted, 5 - reporterId)
    cluster.beat(1)
  }
  const lines = [2, 3].map((reporterId) => ({ brokerId: 1, reporterId }))
  t.same(
    [health(), health()],
    [
      { lines, count: 2 },
      { lines: [], count: 2 },
    ],
  )
  cluster.failOver()
  t.same(health(earlyFencingHealth()), { lines: [], count: 2 }, 'a restarted controller only counts them')
})

t.test('a restarted controller logs what it has decided before its first check', async (t) => {
  const { cluster, report, health, configure } = watched()
  report(report(), 2)
  cluster.failOver()
  cluster.beat(1)
  report(report(), 3)
  cluster.beat(1)
  configure(2, 'a', 'true')
  report(report())
  t.same(health(earlyFencingHealth()).lines, [{ brokerId: 1, reporterId: 3 }, { topicName: 'a' }])
})

for (const [resourceType, resourceName, topicName] of [
  [2, 'a', 'a'],
  [4, '', null],
] as const)
  t.test(
    `unclean elections of ${topicName === null ? 'the cluster' : 'a topic'} turn it off, which is logged once`,
    async (t) => {
      const { report, health, configure, isFenced } = watched()
      const prompted = report()
      configure(resourceType, resourceName, 'TRUE')
      t.same([report(prompted), health().lines], [{}, [{ topicName }]])
      t.same([report(), report(prompted), health().lines, isFenced()], [{}, {}, [], false])
      configure(resourceType, resourceName, 'false')
      report(report())
      t.equal(isFenced(), true)
    },
  )

t.test('its rows have format 1', async (t) => {
  const { cluster, report, configure } = watched()
  report(report())
  cluster.beat(1)
  configure(2, 'a', 'true')
  report(report())
  t.same(
    Array.from(cluster.image.configs.prefix([110]), ({ resourceName, name, value }) => [
      resourceName,
      name,
      value,
    ]),
    [
      ['early-fencing-off', '', '{"term":1,"topicName":"a"}'],
      ['early-fencings', '', '{"count":1,"last":[{"brokerId":1,"reporterId":2,"term":1}]}'],
    ],
  )
})
