/** What a node uses when many calls arrive together. `--only` selects one of {@link parts}; "small" needs `--release`. */
import { setTimeout } from 'node:timers/promises'
import { findNats, startNats } from '@quorate/testkit/nats'
import type { Burst } from './bursts/clients.ts'
import { type SiteOptions, withSite } from './bursts/site.ts'
import type { Usage } from './bursts/usage.ts'
import { thisCheckout } from './report/checkout.ts'
import { type Benchmark, type BenchmarkOptions, paired, repeated, type Row } from './table.ts'

const limit = { peer: 'the limit', target: 1, promise: 'at most' } as const
const memory = (row: string, { megabytes }: Usage): Row => ({
  row,
  value: megabytes,
  unit: 'MB resident',
  peerValue: 600,
  ...limit,
})
const stall = (row: string, { stallMs }: Usage): Row => ({
  row,
  value: stallMs,
  unit: 'ms of stall',
  peerValue: 100,
  ...limit,
})
const text = (count: number): string => count.toLocaleString('en')
const changedRows = 1_500

function large(bursts: readonly Burst[], prefix = '', site: SiteOptions = {}): Promise<Row[]> {
  return withSite({ ...site, voters: 3 }, async ({ clients, measure, besideWrites }) => {
    const rows: Row[] = []
    for (const burst of bursts) {
      const { kind, calls, bytes, clients: count, isSpread } = burst
      const name = `${prefix}${text(calls)} × ${kind}, ${text(bytes / 1_000)} KB${count ? `, ${count} clients` : ''}${isSpread ? ', in separate ticks' : ''}`
      rows.push(memory(name, await measure(() => besideWrites(clients.call('burst', burst)))))
    }
    return rows
  })
}

async function* transports(): AsyncGenerator<Row> {
  const bursts: readonly Burst[] = [
    { kind: 'read', calls: 1_000, bytes: 100_000 },
    { kind: 'read', calls: 1_000, bytes: 1_000_000 },
    { kind: 'execute', calls: 1_000, bytes: 1_000_000 },
    { kind: 'execute', calls: 300, bytes: 1_000_000, isSpread: true },
  ]
  yield* await large(bursts, 'WebSockets: ', { over: {} })
  if (findNats() === undefined) return
  await using server = await startNats()
  yield* await large(bursts, 'NATS: ', { over: { nats: server.address } })
}

async function* resume(): AsyncGenerator<Row> {
  for (const storage of ['memory', 'disk'] as const)
    yield* await withSite({ storage }, async ({ node, measure, besideWrites, restart }): Promise<Row[]> => {
      const after = await node.call('fill', { rows: 50_000 })
      await node.call('fill', { rows: changedRows, version: 1, step: 33 })
      await node.call('forget')
      const of = (subscribers: number, apartMs = 0) =>
        node.call('resume', { subscribers, after, rows: changedRows, apartMs })
      const cpuOf = async (subscribers: number) => (await measure(() => of(subscribers))).cpuMs
      await restart()
      const pairs = await repeated(3, async () => [await cpuOf(40), await cpuOf(1)] as const)
      return [
        {
          row: `40 subscribers resume, ${storage}`,
          ...paired(pairs),
          unit: 'ms of CPU',
          ...limit,
          peer: 'one',
          target: 2,
        },
        memory(`400 subscribers resume, ${storage}`, await measure(() => besideWrites(of(400)))),
        memory(`400 resume within 8 s, ${storage}`, await measure(() => besideWrites(of(400, 20)))),
      ]
    })
}

async function* stalls({ rows }: BenchmarkOptions): AsyncGenerator<Row> {
  yield await withSite({ heapMebibytes: 2_048 }, async ({ node, measure }) => {
    await node.call('fill', { rows })
    await node.call('snapshot')
    const after = await node.call('fill', { rows: rows / 10, version: 1 })
    await node.call('fill', { rows: changedRows, version: 2 })
    await node.call('forget')
    const usage = await measure(() => node.call('resume', { subscribers: 1, after, rows: changedRows }))
    return stall(`A resume at ${text(rows)} rows`, usage)
  })
  yield await withSite({ storage: 'disk', tableCacheBytes: 2 ** 24 }, async ({ node, clients, measure }) => {
    await node.call('fill', { rows: 100_000 })
    const watched = clients.call('watch')
    await setTimeout(1_000)
    return stall(
      '60,000 deletions in a watched disk table',
      await measure(() => Promise.all([watched, node.call('remove', 60_000)])),
    )
  })
}

async function* afterRestart(): AsyncGenerator<Row> {
  const size = 10_000
  const many = 100
  yield* await withSite({}, async ({ node, clients, measure, restart }) => {
    const until = await node.call('fill', { rows: size })
    await node.call('note', size)
    await node.call('snapshot')
    const rows: Row[] = []
    for (const call of [
      'history',
      'events',
      'subscribe',
      'an entity in a command',
      'client.changes',
      'an observer joins',
      'joinFleet',
    ] as const) {
      const of = async (callers: number): Promise<Usage> => {
        await restart()
        return measure(() =>
          call === 'history'
            ? node.call('history', { callers, until })
            : clients.call('first', { call, callers, size }),
        )
      }
      const one = await of(1)
      const all = await of(many)
      for (const [key, unit] of [
        ['cpuMs', 'ms of CPU'],
        ['megabytes', 'MB resident'],
        ['stallMs', 'ms of stall'],
      ] as const)
        rows.push({
          row: `After a restart, ${many} × ${call}`,
          value: all[key],
          unit,
          peer: 'one',
          peerValue: one[key],
        })
    }
    return rows
  })
}

async function* small({ release, runs }: BenchmarkOptions, over?: SiteOptions['over']): AsyncGenerator<Row> {
  if (release === undefined) return
  const on = (checkout: string) => ({ nodesOn: checkout, clientsOn: checkout, ...(over && { over }) })
  yield* await withSite(on(thisCheckout), (ours) =>
    withSite(on(release), async (theirs) => {
      const rows: Row[] = []
      for (const kind of ['read', 'execute'] as const)
        for (const [atOnce, calls] of [
          [1, 3_000],
          [500, 50_000],
        ] as const) {
          const costOn = async ({ clients, measure }: typeof ours): Promise<number> =>
            (1_000 * (await measure(() => clients.call('small', { kind, calls, atOnce }))).cpuMs) / calls
          // Both run at the same time, and so share the machine's noise. The first pair gets the code compiled.
          const pairs = await repeated(runs + 1, () => Promise.all([costOn(ours), costOn(theirs)]))
          rows.push({
            row: `${over ? 'WebSockets: a' : 'A'} small ${kind}, ${atOnce} at once`,
            ...paired(pairs.slice(1)),
            unit: 'µs of CPU',
            peer: 'the release',
          })
        }
      return rows
    }),
  )
}

export const parts: Readonly<Record<string, Benchmark>> = {
  async *responses() {
    yield* await large([
      { kind: 'read', calls: 1_000, bytes: 100_000 },
      { kind: 'read', calls: 1_000, bytes: 1_000_000 },
      { kind: 'read', calls: 1_000, bytes: 1_000_000, clients: 100 },
      { kind: 'execute', calls: 3_000, bytes: 100_000 },
      { kind: 'execute', calls: 1_000, bytes: 1_000_000 },
    ])
    yield* await large([{ kind: 'write', calls: 1_000, bytes: 100_000 }])
  },
  async *polls() {
    yield* await large(
      (['subscribe', 'changes', 'events'] as const).map((kind) => ({ kind, calls: 1_000, bytes: 500_000 })),
    )
  },
  transports,
  resume,
  stalls,
  restart: afterRestart,
  async *small(options) {
    yield* small(options)
    yield* small(options, {})
  },
}

export const benchmark: Benchmark = async function* (options) {
  for (const [name, part] of Object.entries(parts)) if ((options.only ?? name) === name) yield* part(options)
}
