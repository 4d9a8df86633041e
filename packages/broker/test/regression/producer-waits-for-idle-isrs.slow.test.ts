// A leader reviewed its ISRs and sent their changes in order, so after a crash a producer waited for every idle partition.
import t, { type Test } from 'tap'
import { ok, RecordCluster } from '../support/record-cluster.ts'

/** Broker 11 leads idle partitions and then `t`. While `hold` lasts, its requests with idle partitions do not reach the controller. */
async function openIdle(t: Test, length: number) {
  const cluster = await RecordCluster.begin(t, { replicaLagTimeMaxMs: 60_000 })
  const { clock } = cluster
  let deltas: PromiseWithResolvers<void> | undefined
  const slow = { publishers: [{ name: 'slow', publish: () => deltas?.promise }] }
  const start = cluster.start.bind(cluster)
  cluster.start = (id, options) => start(id, { ...options, ...slow })
  for (const id of [11, 12]) await cluster.startBroker(id)
  for (const [name, count] of Object.entries({ idle: length, t: 1 })) {
    const assignments = Array.from({ length: count }, (_, partitionIndex) => ({
      partitionIndex,
      brokerIds: [11, 12],
    }))
    const configs = [{ name: 'min.insync.replicas', value: '1' }]
    await clock.settle(cluster.execute.createTopics({ topics: [{ name, assignments, configs }] }))
    await clock.advance(100)
  }
  const { store } = cluster.process(11)
  const { attempt } = store
  /** The topics of each request. */
  const requests: string[] = []
  let held: PromiseWithResolvers<void> | undefined
  const alterPartition: typeof attempt.alterPartition = async (request) => {
    const names = request.topics.map(({ topicId }) => cluster.image.topics.get(topicId)!.name)
    requests.push(names.join())
    if (names.includes('idle')) await held?.promise
    return attempt.alterPartition(request)
  }
  Object.defineProperty(store, 'attempt', { value: { ...attempt, alterPartition } })
  return {
    cluster,
    requests,
    holdDeltas: () => (deltas = Promise.withResolvers<void>()).resolve,
    hold: () => (held = Promise.withResolvers()),
    untilAllIsrs: (size: number) =>
      cluster.until(() => Array.from(cluster.image.partitions).every(({ isr }) => isr.length === size)),
  }
}

t.test(
  'a partition whose producer is waiting is reviewed and sent first, and idle ones follow',
  async (t) => {
    const { cluster, requests, untilAllIsrs } = await openIdle(t, 2_100)
    await cluster.kill(12)
    ok(await cluster.append(['a']))
    t.equal(requests[0], 't')
    await untilAllIsrs(1)
  },
)

t.test('a producer that arrives later passes the queue and the request in flight', async (t) => {
  const { cluster, hold, untilAllIsrs } = await openIdle(t, 1_000)
  const held = hold()
  await cluster.kill(12)
  await cluster.clock.advance(10_000)
  t.match(await cluster.append(['a']), { baseOffset: 0 })
  held.resolve()
  await untilAllIsrs(1)
})

t.test('so does one that is refused until a follower has rejoined', async (t) => {
  const { cluster, hold, untilAllIsrs } = await openIdle(t, 1_000)
  await cluster.configure({ 'min.insync.replicas': 2 })
  await cluster.stop(12)
  await untilAllIsrs(1)
  const held = hold()
  await cluster.startBroker(12)
  await cluster.clock.advance(1_000)
  t.match(await cluster.append(['a']), { error: 'NOT_ENOUGH_REPLICAS' })
  await cluster.clock.advance(100)
  t.match(await cluster.append(['a']), { baseOffset: 0 })
  held.resolve()
  await untilAllIsrs(2)
})

t.test('a change is never in two requests at once, and its retry goes first', async (t) => {
  const { cluster, requests, hold } = await openIdle(t, 1)
  const held = hold()
  await cluster.kill(12)
  await cluster.clock.advance(10_000)
  t.match(await cluster.append(['a'], { timeoutMs: 100 }), { error: 'REQUEST_TIMED_OUT' })
  t.same(requests, ['idle,t'])
  held.reject(new Error('the request was lost'))
  await cluster.clock.advance(1_000)
  t.same(cluster.partition.isr, [11])
})

t.test('idle partitions wait until the leaderships of a fenced broker have moved', async (t) => {
  const { cluster, requests, untilAllIsrs } = await openIdle(t, 2_100)
  const { store } = cluster.process(11)
  await cluster.kill(12)
  let resume: (() => void) | undefined
  const read = (): void => {
    if (cluster.image.sweeps.size > 0) resume ??= cluster.stallDisk(1)
  }
  cluster.process(1).store.follow([{ name: 'stall', read }])
  await cluster.until(() => store.image.sweeps.size > 0)
  await cluster.clock.advance(200)
  t.same(requests, [])
  resume!()
  await untilAllIsrs(1)
})

/** Broker 11 has proposed to remove broker 12 from the ISR of `t`, and publishes no further delta. */
async function openLagging(t: Test) {
  const { cluster, hold, holdDeltas } = await openIdle(t, 1)
  const request = hold()
  await cluster.kill(12)
  await cluster.clock.advance(10_000)
  t.teardown(holdDeltas())
  await cluster.configure({ 'retention.ms': 1e9 })
  return { cluster, send: request.resolve }
}

for (const arrival of ['before', 'after'])
  t.test(
    `a producer that arrives ${arrival} the commit of its ISR does not wait for earlier deltas`,
    async (t) => {
      const { cluster, send } = await openLagging(t)
      cluster.clock.setTimer(100, send)
      if (arrival === 'after') await cluster.untilIsr(11)
      t.match(await cluster.append(['a'], { timeoutMs: 1_000 }), { baseOffset: 0 })
    },
  )

t.test('a leader commits nothing below a minimum that those deltas raise', async (t) => {
  const { cluster, send } = await openLagging(t)
  await cluster.configure({ 'min.insync.replicas': 2 })
  send()
  await cluster.untilIsr(11)
  t.match(await cluster.append(['a'], { timeoutMs: 1_000 }), { error: 'REQUEST_TIMED_OUT' })
})
