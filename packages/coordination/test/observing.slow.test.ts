// Virtual time.
// Own process: it subscribes to diagnostics channels for good.
import { subscribe } from 'node:diagnostics_channel'
import { readFileSync } from 'node:fs'
import { sleep } from '@quorate/base'
import t from 'tap'
import { coordinationMetrics, joinCluster } from '../src/index.ts'
import { openService, sessionTimeoutMs } from './support/service.ts'

t.test('events report wait and hold times, and lost sessions', async (t) => {
  const told: unknown[] = []
  for (const kind of ['acquired', 'released', 'session-lost'])
    subscribe(`quorate:coordination:${kind}`, (event) => told.push({ kind, ...(event as object) }))
  await using service = await openService()
  const { clock } = service
  const [one, two] = [await service.join(), await service.join()]
  const both = Promise.all([one.lock('a', () => sleep(clock, 300)), two.lock('a', () => sleep(clock, 50))])
  await clock.advance(400)
  await both
  two.isCutOff = true
  await clock.advance(2 * sessionTimeoutMs)
  t.equal(told.length, 5)
  t.has(told, [
    { kind: 'acquired', instance: 'instance 1', name: 'lock/a', waitedMs: 0 },
    { kind: 'released', instance: 'instance 1', heldMs: 300 },
    { kind: 'acquired', instance: 'instance 2', waitedMs: 300 },
    { kind: 'released', instance: 'instance 2', heldMs: 50 },
    { kind: 'session-lost', instance: 'instance 2' },
  ])
})

t.test('gauges count held and awaited locks, also after a cancelled wait', async (t) => {
  const values: Record<string, number> = {}
  const set = (name: string, value: number): void => void (values[name] = value)
  await using cluster = await joinCluster({ path: t.testdir(), metrics: { set, add: set, record: set } })
  const patience = new AbortController()
  const holding = cluster.lock('a', async () => {
    t.has(values, { coordination_sessions: 1, coordination_held: 1, coordination_waiting: 1 })
    patience.abort()
    await waiting
  })
  const waiting = t.rejects(cluster.lock('a', () => undefined, { signal: patience.signal }))
  await holding
  t.match(values, {
    coordination_held: 0,
    coordination_waiting: 0,
    coordination_hold_ms: Number,
    store_offset: Number,
  })
})

t.test('metrics that throw cost no lock', async (t) => {
  const set = (): void => {
    throw new Error('full')
  }
  await using cluster = await joinCluster({ path: t.testdir(), metrics: { set, add: set, record: set } })
  t.equal(await cluster.lock('a', () => 7), 7)
})

t.test('the reference lists every metric as the code describes it', async (t) => {
  const page = readFileSync(new URL('../../../docs/reference/observing.md', import.meta.url), 'utf8')
  const rows = page.matchAll(/^\| `(coordination_\w+)` +\| (\w+) +\| (.+?) +\|$/gm)
  t.strictSame(
    Array.from(rows, ([, name, kind, help]) => ({ name, kind, help })),
    coordinationMetrics,
  )
})
