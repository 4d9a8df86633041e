import { sleep } from '@quorate/base'
import { compressions, encodeBatch, readBatchHeader, verifyBatch } from '@quorate/kafka-protocol'
import t from 'tap'
import { type FetchRequest, memoryPartitionStorage } from '../../src/index.ts'
import { batchOf, ok, RecordCluster, textsOf } from '../support/record-cluster.ts'

function fetch(cluster: RecordCluster, fetchOffset: number, options: Partial<FetchRequest> = {}) {
  const partitions = [{ ...cluster.id, fetchOffset, maxBytes: 1e6 }]
  return cluster.replicas().fetch({ partitions, maxBytes: 1e6, ...options })
}

t.test('appends take their offsets in call order', async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  const appends = ([0, 1, -1] as const).map((acks) =>
    cluster.replicas().append({ ...cluster.id, acks, batch: batchOf(['a', 'b']) }),
  )
  t.same(
    (await Promise.all(appends)).map((result) => ok(result).baseOffset),
    [0, 2, 4],
  )
})

t.test("every codec is accepted, and converted to the topic's", async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  const appendAll = async (): Promise<void> => {
    for (const compression of compressions) ok(await cluster.append(batchOf([compression], { compression })))
  }
  await appendAll()
  await cluster.configure({ 'compression.type': 'lz4' })
  await appendAll()
  const { batches } = ok((await fetch(cluster, 0))[0])
  t.same(
    batches.map((batch) => readBatchHeader(batch).compression),
    [...compressions, ...compressions.map(() => 'lz4')],
  )
  t.same(
    textsOf(batches),
    [...compressions, ...compressions].map((name, offset) => `${offset}:${name}`),
  )
})

t.test("the timeout of an append does not cover the leader's own write", async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  const log = await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0`)
  const write = log.write.bind(log)
  log.write = (change) => sleep(cluster.clock, 50).then(() => write(change))
  t.match(await cluster.append(['a'], { timeoutMs: 0 }), { baseOffset: 0 })
})

t.test('a fetch with many tiny limits reads a bounded amount', async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  ok(await cluster.append(['v'.repeat(1_000_000)]))
  const log = await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0`)
  const reads = t.capture(log, 'read', log.read.bind(log))
  const partitions = Array.from({ length: 1_000 }, () => ({ ...cluster.id, fetchOffset: 0, maxBytes: 1 }))
  const results = await cluster.replicas().fetch({ partitions, maxBytes: 1e8 })
  t.equal(results.flatMap((result) => ok(result).batches).length, 1)
  t.ok(reads.calls.length < 60)
})

t.test('an invalid batch gets its error code, and nothing is appended', async (t) => {
  const configs = { 'max.message.bytes': 1_000, 'cleanup.policy': 'compact' }
  const cluster = await RecordCluster.create(t, [11], configs, { maxDecompressedBytes: 10_000 })
  const flipped = batchOf(['k=v'])
  flipped[flipped.length - 2]! ^= 1
  const future = cluster.clock.wallTime() + 2 * 3_600_000
  const cases: readonly [string, Uint8Array][] = [
    ['CORRUPT_MESSAGE', flipped],
    ['CORRUPT_MESSAGE', batchOf(['k=v']).subarray(0, 40)],
    ['CORRUPT_MESSAGE', new Uint8Array()],
    ['INVALID_RECORD', Buffer.concat([batchOf(['k=v']), batchOf(['k=v'])])],
    ['INVALID_RECORD', batchOf([])],
    ['INVALID_RECORD', batchOf(['k=v'], { lastOffsetDelta: 5 })],
    ['INVALID_RECORD', batchOf(['k=v'], { isTransactional: true })],
    ['INVALID_RECORD', batchOf(['k=v'], { producerId: 1, producerEpoch: 0 })],
    ['INVALID_TIMESTAMP', batchOf(['k=v'], { timestamp: future })],
    ['INVALID_TIMESTAMP', batchOf(['k=v'], { isLogAppendTime: true, timestamp: future, maxTimestamp: 0 })],
    ['MESSAGE_TOO_LARGE', batchOf([`k=${'v'.repeat(1_000)}`])],
    ['MESSAGE_TOO_LARGE', batchOf([`k=${'v'.repeat(20_000)}`], { compression: 'gzip' })],
  ]
  for (const [error, batch] of cases) t.match(await cluster.append(batch), { error })
  t.match(await cluster.append(['k=v', 'no key']), {
    error: 'INVALID_RECORD',
    recordErrors: [{ batchIndex: 1 }],
  })
  t.match(cluster.status(), { logEndOffset: 0, sizeBytes: 0 })
  t.same(await cluster.storages.get(11)!.names(), ['owner'], 'an empty partition has no log')
})

t.test('a fetch waits for minBytes, its deadline, its signal, or the end of the leadership', async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  const { clock } = cluster
  const waiting = fetch(cluster, 0, { minBytes: 100, maxWaitMs: 60_000 })
  for (const text of ['a', 'b']) await cluster.append([text])
  t.same(textsOf(ok((await waiting)[0]).batches), ['0:a', '1:b'])

  const startMs = clock.now()
  t.match(await clock.settle(fetch(cluster, 2, { maxWaitMs: 700 })), [{ batches: [], highWatermark: 2 }])
  t.equal(clock.now() - startMs, 700)

  const abort = new AbortController()
  const aborted = fetch(cluster, 2, { maxWaitMs: 60_000, signal: abort.signal })
  const ended = fetch(cluster, 2, { maxWaitMs: 60_000 })
  await clock.advance(1)
  abort.abort()
  t.same(ok((await aborted)[0]).batches, [])
  await cluster.kill(11)
  t.match(await ended, [{ error: 'NOT_LEADER_OR_FOLLOWER' }])
})

t.test('a fetch keeps to its limits, except for its first batch', async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  for (const records of [['a', 'b'], ['c'], ['d']]) await cluster.append(records)
  const read = async (maxBytes: number, ...parts: [fetchOffset: number, maxBytes: number][]) => {
    const partitions = Array.from(parts, ([fetchOffset, size]) => ({
      ...cluster.id,
      fetchOffset,
      maxBytes: size,
    }))
    const results = await cluster.replicas().fetch({ partitions, maxBytes, minBytes: 1e6, maxWaitMs: 1e6 })
    return results.map((result) => result.error ?? textsOf(result.batches).join(' '))
  }
  t.same(await read(1e6, [4, 1], [1, 0], [0, 1]), ['', '0:a 1:b', ''])
  t.same(await read(150, [2, 1e6], [0, 1e6]), ['2:c 3:d', ''])
  t.same(await read(1e6, [5, 1], [-1, 1], [3, 1e6]), ['OFFSET_OUT_OF_RANGE', 'OFFSET_OUT_OF_RANGE', '3:d'])
})

t.test('offsets are found by timestamp, also inside a batch and out of order', async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  const list = async (timestamp: number) => {
    const found = ok(await cluster.replicas().listOffset({ ...cluster.id, timestamp }))
    return [found.offset, found.timestamp]
  }
  t.same(
    [await list(-3), await list(0), await list(-1)],
    [
      [-1, -1],
      [-1, -1],
      [0, -1],
    ],
  )
  for (const timestamps of [[-1], [10, 30, 20], [90, 50], [60]]) {
    const records = timestamps.map((timestamp) => ({ value: null, timestamp }))
    // Some clients send a wrong maximum.
    ok(await cluster.append(encodeBatch(records, { maxTimestamp: 0, compression: 'gzip' })))
  }
  const expected = [
    [0, 1, 10],
    [11, 2, 30],
    [31, 4, 90],
    [91, -1, -1],
    [-3, 4, 90],
    [-2, 0, -1],
    [-1, 7, -1],
  ]
  for (const [timestamp, ...found] of expected)
    t.same(await list(timestamp!), found, `timestamp ${timestamp}`)
  ok(await cluster.replicas().deleteRecords({ ...cluster.id, offset: 5 }))
  t.same(
    [await list(0), await list(-3), await list(-2)],
    [
      [5, 50],
      [6, 60],
      [5, -1],
    ],
  )

  await cluster.configure({ 'message.timestamp.type': 'LogAppendTime' })
  const nowMs = cluster.clock.wallTime()
  t.equal(ok(await cluster.append(batchOf(['x'], { timestamp: 1 }))).logAppendTimeMs, nowMs)
  t.same(await list(-3), [7, nowMs])
})

t.test('buffered bytes and waiting requests are limited', async (t) => {
  const cluster = await RecordCluster.create(t, [11], {}, { maxBufferedBytes: 150, maxWaitingRequests: 3 })
  const replicas = cluster.replicas()
  const appends = ['a', 'b', 'c'].map((text) =>
    replicas.append({ ...cluster.id, acks: 1, batch: batchOf([text]) }),
  )
  const drained = replicas.drained()
  t.type(drained, Promise)
  t.same(
    (await Promise.all(appends)).map(({ error }) => error),
    [undefined, undefined, 'REQUEST_TIMED_OUT'],
  )
  await drained
  t.equal(replicas.drained(), undefined)

  const fetches = [1, 2, 3, 4].map(() => fetch(cluster, 2, { maxWaitMs: 1_000 }))
  t.same(ok((await fetches[3]!)[0]).batches, [], 'the fourth fetch does not wait')
  t.match(await cluster.append(['d']), { error: 'REQUEST_TIMED_OUT', message: /maxWaitingRequests/ })
  await cluster.clock.settle(Promise.all(fetches))
  t.same(await cluster.consume(), ['0:a', '1:b'])
})

t.test(
  'full storage rejects appends and takes back their sequences, until records are deleted',
  async (t) => {
    const cluster = await RecordCluster.create(
      t,
      [11],
      {},
      { storage: memoryPartitionStorage({ maxBytes: 200 }) },
    )
    const send = (baseSequence: number) => {
      const batch = batchOf([`s${baseSequence}`], { producerId: 7, producerEpoch: 0, baseSequence })
      return cluster.replicas().append({ ...cluster.id, acks: -1, batch })
    }
    ok(await send(0))
    t.match(await Promise.all([send(1), send(2)]), [
      { error: 'KAFKA_STORAGE_ERROR' },
      { error: 'KAFKA_STORAGE_ERROR' },
    ])
    t.same(await cluster.consume(), ['0:s0'])
    ok(await cluster.replicas().deleteRecords({ ...cluster.id, offset: -1 }))
    t.match(await Promise.all([send(1), send(2)]), [{ baseOffset: 1 }, { baseOffset: 2 }])
    t.same(await cluster.consume(), ['1:s1', '2:s2'])
  },
)

t.test(
  'a failed read is an error; a failed write also stops the broker, and a follower takes over',
  async (t) => {
    const cluster = await RecordCluster.create(t, [11, 12], { 'min.insync.replicas': 1 })
    ok(await cluster.append(['a']))
    const log = await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0`)
    log.read = () => Promise.reject(new Error('EIO'))
    log.write = () => Promise.reject(new Error('EIO'))
    t.match(await fetch(cluster, 0), [{ error: 'KAFKA_STORAGE_ERROR', message: /t-0: EIO/ }])
    t.match(await cluster.append(['b'], { acks: 1 }), { error: /KAFKA_STORAGE_ERROR|NOT_LEADER_OR_FOLLOWER/ })
    t.match(await cluster.clock.settle(cluster.broker(11).failed), {
      code: 'BROKER_STORAGE_FAILED',
      message: /t-0/,
    })
    await cluster.untilLeader(12)
    t.same(await cluster.consume(), ['0:a'])
  },
)

t.test("a batch that is flagged LogAppendTime is stored with its records' own timestamps", async (t) => {
  const cluster = await RecordCluster.create(t, [11])
  ok(await cluster.append(batchOf(['a'], { isLogAppendTime: true, timestamp: 5, maxTimestamp: 9 })))
  const [batch] = ok((await fetch(cluster, 0))[0]).batches
  t.has(verifyBatch(batch!), { isLogAppendTime: false, maxTimestamp: 5 })
})

t.test(
  'health reports partitions under the minimum ISR, and a full disk until a write succeeds',
  async (t) => {
    const cluster = await RecordCluster.create(t, [11, 12], { 'min.insync.replicas': 2 })
    t.has(cluster.replicas().health(), { underMinIsrPartitions: 0, isDiskFull: false })
    const log = await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0`)
    const write = log.write.bind(log)
    log.write = () => Promise.reject(Object.assign(new Error('full'), { code: 'LOG_DISK_FULL' }))
    await cluster.stop(12)
    await cluster.untilIsr(11)
    await cluster.append(['a'], { acks: 1 })
    t.has(cluster.replicas().health(), { underMinIsrPartitions: 1, isDiskFull: true })
    log.write = write
    ok(await cluster.append(['b'], { acks: 1 }))
    t.equal(cluster.replicas().health().isDiskFull, false)
  },
)
