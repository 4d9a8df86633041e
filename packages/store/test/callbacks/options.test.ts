// Virtual time.
import { Readable, PassThrough } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import * as api from '@opentelemetry/api'
import { systemClock } from '@quorate/base'
import { openMemoryLog } from '@quorate/log/memory'
import { until } from '@quorate/testkit'
import t from 'tap'
import {
  type Any,
  fail,
  failure,
  hang,
  loggerOf,
  record,
  recordPort,
  reject,
  typesOf,
} from '../../../base/test/support/recorder.ts'
import { backupStore, openTelemetryTraces, restoreStore, sharedOrdering } from '../../src/index.ts'
import { localOrdering } from '../../src/backends/local/local-ordering.ts'
import { MemoryBucket } from '../support/archiving.ts'
import { SharedTable } from '../support/shared-table.ts'
import { ann, open, quiet, paying } from './opening.ts'

const definition = paying()
const target = async () => ({ ...quiet, log: localOrdering({ log: await openMemoryLog() }) })

t.test(
  'onProgress is called in both phases of a restore, is not awaited, and fails it by throwing',
  async (t) => {
    const store = await open(t, definition)
    await store.execute.pay(ann)
    const stream = new PassThrough()
    const [bytes] = await Promise.all([buffer(stream), backupStore(store, stream)])
    const restore = async (onProgress: () => unknown) =>
      restoreStore(definition, Readable.from([bytes]), await target(), { onProgress })
    const onProgress = record(hang)
    await using _ = await restore(onProgress)
    t.strictSame(onProgress.arities, [1])
    t.strictSame(onProgress.calls[0], [{ phase: 'verifying', bytes: bytes.length }])
    t.has(onProgress.calls.at(-1)![0], { phase: 'writing', totalBytes: bytes.length })
    await t.rejects(restore(fail), failure)
  },
)

t.test(
  'onPoint is called once and awaited before a restore writes, and a bucket gets what it declares',
  async (t) => {
    const bucket = recordPort(new MemoryBucket())
    const store = await open(t, definition, { ...quiet, archive: { bucket: bucket.port } })
    await store.execute.pay(ann)
    await until(async () => (await store.status()).archive.offset === store.offset)
    await store.close()
    const log = await openMemoryLog()
    const restore = (onPoint: () => unknown) =>
      restoreStore(definition, { bucket: bucket.port, onPoint }, { ...quiet, log: localOrdering({ log }) })
    for (const broken of [fail, reject]) await t.rejects(restore(broken), failure)
    t.equal(log.endOffset, 0)
    const onPoint = record()
    await using _ = await restore(onPoint)
    const { lineage, timeMs } = onPoint.calls[0]![0]
    t.strictSame(onPoint.calls, [[{ lineage, offset: store.offset, timeMs }]])
    t.has(bucket.most, { put: 3, get: 2, list: 2 })
  },
)

t.test('a logger gets fields and a message, and its exceptions are ignored', async (t) => {
  const write = record(fail)
  const store = await open(t, definition, { ...quiet, logger: loggerOf(write) })
  store.follow([{ name: 'failing', read: fail }])
  await write.called()
  await store.execute.pay(ann)
  t.strictSame(typesOf(write), ['object, string'])
})

t.test('a metrics sink gets a name and a number', async (t) => {
  const metrics = { set: record(), add: record(), record: record() }
  const store = await open(t, definition, { ...quiet, metrics })
  await store.execute.pay(ann)
  for (const method of Object.values(metrics)) {
    await method.called()
    t.strictSame(typesOf(method), ['string, number'])
  }
})

t.test('a clock, randomness and a backend get the arguments that their interfaces declare', async (t) => {
  const clock = recordPort(systemClock)
  const random = record(Math.random)
  const shared = recordPort(new SharedTable(() => 0.5).log())
  const ordering = recordPort(sharedOrdering(shared.port, { random }))
  const store = await open(t, definition, { ...quiet, log: ordering.port, clock: clock.port, random })
  await store.execute.pay(ann)
  await store.barrier()
  await store.close()
  t.has(clock.most, { now: 0, wallTime: 0, setTimer: 2 })
  t.has(ordering.most, { follow: 1, append: 1, confirm: 1, close: 0 })
  t.has(shared.most, { open: 1, watch: 2, append: 2, read: 2 })
  t.strictSame(random.arities, [0])
})

t.test('openTelemetryTraces starts one span for each command, with a name and options', async (t) => {
  const span = api.trace.getTracer('test').startSpan('test')
  const startSpan = record(() => span)
  const trace: Any = { getTracer: () => ({ startSpan }) }
  t.teardown(openTelemetryTraces({ ...api, trace }))
  await (await open(t, definition)).execute.pay(ann)
  t.strictSame([startSpan.calls.length, typesOf(startSpan)], [1, ['string, object']])
})
