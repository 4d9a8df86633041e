// Virtual time.
// Own process: it installs global OpenTelemetry providers.
import { AsyncLocalStorage } from 'node:async_hooks'
import { tracingChannel } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { createServer } from 'node:http'
import * as api from '@opentelemetry/api'
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks'
import { W3CTraceContextPropagator } from '@opentelemetry/core'
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace'
import { silentLogger } from '@quorate/base'
import { freePort } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import {
  command,
  type CommandTrace,
  connectStore,
  entity,
  event,
  openStore,
  openTelemetryTraces,
  refuse,
} from '../../../src/index.ts'
import { threeNodes } from '../../support/three-nodes.ts'
import type { Any } from '../../../src/schema/definition/any.ts'

const block = (ms: number) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
const ofOrder = ({ order }: { order: string }) => [`order:${order}`]
const Ordered = event(1, { order: z.string() }, { tags: ofOrder, tagsVersion: 1 })
const Mailed = event(2, { order: z.string() })
const slowCount = entity(
  { Ordered },
  { tags: ofOrder, initial: 0, evolve: { Ordered: (count) => (block(3), count + 1) } },
)
const shop = {
  Ordered,
  Mailed,
  order: command({ Ordered }, { order: z.string() }, (tx, input) =>
    input.order === '' ? refuse('empty') : tx.Ordered(input),
  ),
  mail: command({ Mailed }, { order: z.string() }, (tx, input) => tx.Mailed(input)),
  think: command({}, { ms: z.int() }, (_, { ms }) => block(ms)),
  count: command({ slowCount }, { order: z.string() }, (tx) => tx.slowCount.get()),
  crash: command({}, {}, (): void => {
    throw new Error('a secret')
  }),
}

const requests = new AsyncLocalStorage<string>()

function slowLog() {
  const lines: Any[] = []
  const at = (level: string) => (fields: Any) =>
    void (
      fields.code === 'STORE_COMMAND_SLOW' && lines.push({ level, request: requests.getStore(), ...fields })
    )
  return { lines, logger: { ...silentLogger, info: at('info'), warn: at('warn') } }
}

t.test('each slow call of a run is logged in its own context', async (t) => {
  const { lines, logger } = slowLog()
  await using store = await openStore(shop, {
    path: t.testdir(),
    history: 'permanent',
    logger,
    slowCommandMs: 50,
  })
  await store.barrier()
  await Promise.all([
    requests.run('a', () => store.execute.mail({ order: 'a' })),
    requests.run('b', () => store.execute.think({ ms: 100 })),
  ])
  t.same(Object.fromEntries(lines.map((line) => [line.command, line.request])), { mail: 'a', think: 'b' })
})

t.test('three nodes', async (t) => {
  const [nodes, logs] = [await threeNodes(t), [slowLog(), slowLog(), slowLog(), slowLog()]]
  await nodes.openAll(shop, (id) => ({
    history: 'permanent',
    logger: logs[id]!.logger,
    ...(id === 1 && { slowCommandMs: 100 }),
  }))
  const slow = (id: number, name: string) => logs[id]!.lines.filter((line) => line.command === name)

  await t.test('a slow command is logged once, with where its time went', async (t) => {
    // More events than a command reads while it executes.
    await Promise.all(Array.from({ length: 40 }, () => nodes.node(1).execute.order({ order: 'old' })))
    await nodes.node(1).execute.count({ order: 'old' })
    await nodes.node(1).execute.think({ ms: 600 })
    const [[loading], [thinking]] = [slow(1, 'count'), slow(1, 'think')]
    t.ok(
      loading.loadingMs >= 119 && thinking.executingMs >= 599 && thinking.loadingMs === 0,
      JSON.stringify([loading, thinking]),
    )
    t.ok(Math.abs(thinking.totalMs - thinking.waitingMs - thinking.executingMs - thinking.committingMs) <= 2)
    t.same([thinking.level, slow(3, 'think')], ['warn', []])

    await using client = connectStore(shop, { peers: nodes.peers })
    await client.execute.think({ ms: 600 })
    t.match(slow(3, 'think'), [{ level: 'info' }], 'the leader logs for a caller that has no times')
  })

  await t.test(
    'one trace goes from an HTTP request through a command on a follower, and its consumer links to it',
    async (t) => {
      const exporter = new InMemorySpanExporter()
      api.trace.setGlobalTracerProvider(
        new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }),
      )
      api.context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable())
      api.propagation.setGlobalPropagator(new W3CTraceContextPropagator())
      const stop = openTelemetryTraces(api)
      const [follower, tracer, port] = [nodes.node(2), api.trace.getTracer('test'), await freePort()]
      const mail = ({ data }: Any, { execute }: Any) => (tracer.startSpan('SMTP').end(), execute.mail(data))
      await using _ = await nodes.node(1).consume('mail', { types: ['Ordered'], tags: ['order:a'] }, mail)
      await using server = createServer((request, response) => {
        void tracer.startActiveSpan(
          'POST /orders',
          {},
          api.propagation.extract(api.ROOT_CONTEXT, request.headers),
          async (span) => {
            const metadata = {}
            api.propagation.inject(api.context.active(), metadata)
            await follower.execute.order({ order: 'a' }, { metadata })
            span.end()
            response.end()
          },
        )
      })
      await once(server.listen(port, '127.0.0.1'), 'listening')
      const traceId = 'ab'.repeat(16)
      await fetch(`http://127.0.0.1:${port}`, {
        headers: { traceparent: `00-${traceId}-${'cd'.repeat(8)}-01`, connection: 'close' },
      })
      const span = (name: string) => exporter.getFinishedSpans().findLast((each) => each.name === name)!
      await until(() => span('process mail'))

      const [request, order, handler] = [span('POST /orders'), span('execute order'), span('process mail')]
      t.same(
        [order.spanContext().traceId, order.parentSpanContext?.spanId],
        [traceId, request.spanContext().spanId],
      )
      t.match(order.attributes, {
        'db.system.name': 'quorate',
        'quorate.node_id': 2,
        'quorate.waiting_ms': Number,
        'quorate.loading_ms': 0,
      })
      t.ok(Number(order.attributes['quorate.committing_ms']) > 0)
      t.same(
        handler.links.map(({ context }) => context.spanId),
        [request.spanContext().spanId],
      )
      t.equal(handler.parentSpanContext, undefined)
      t.equal(handler.attributes['messaging.system'], 'quorate')
      for (const name of ['SMTP', 'execute mail'])
        t.equal(span(name).parentSpanContext?.spanId, handler.spanContext().spanId, name)

      await t.rejects(follower.execute.order({ order: '' }), { code: 'empty' })
      t.match(span('execute order'), {
        attributes: { 'quorate.refusal': 'empty' },
        status: { code: api.SpanStatusCode.UNSET },
      })
      await t.rejects(follower.execute.crash({}))
      t.same(
        [span('execute crash').status, span('execute crash').attributes['error.type']],
        [{ code: api.SpanStatusCode.ERROR }, 'STORE_COMMAND_FAILED'],
      )
      stop()
      await follower.execute.think({ ms: 0 })
      t.equal(span('execute think'), undefined)
    },
  )
})

t.test('the channel has the refusal of `attempt`, and the times on a single node', async (t) => {
  await using store = await openStore(shop, {
    path: t.testdir(),
    history: 'permanent',
  })
  const traces: CommandTrace[] = []
  const [{ asyncEnd }, note] = [
    tracingChannel('quorate:store:command'),
    (trace: unknown) => void traces.push(trace as CommandTrace),
  ]
  asyncEnd.subscribe(note)
  await store.attempt.order({ order: '' })
  asyncEnd.unsubscribe(note)
  t.match(traces, [
    { command: 'order', nodeId: 1, refusal: 'empty', times: { loadingMs: 0, executingMs: Number } },
  ])
})

t.test('the time that another command runs counts as waiting, and not as committing', async (t) => {
  const { lines, logger } = slowLog()
  await using store = await openStore(shop, {
    path: t.testdir(),
    slowCommandMs: 100,
    logger,
  })
  await Promise.all([store.execute.mail({ order: 'a' }), store.execute.think({ ms: 300 })])
  t.ok(lines.find((line) => line.command === 'mail').waitingMs >= 299)
})
