// Virtual time.
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import t, { type Test } from 'tap'
import { Service } from './built-in/service.ts'
import { Cluster, codeOf, defaultLag, shard } from './support/cluster.ts'

const isInstalled =
  spawnSync('promtool', ['--version']).error === undefined || process.env['QUORATE_REQUIRE_PROGRAMS'] === '1'
const options = { skip: !isInstalled && 'promtool is not installed' }
const rules = join(import.meta.dirname, '../../../deploy/prometheus/shard-alerts.yaml')
const scrapeMs = 10_000

/** Scrapes the gauges of a cluster, and lets promtool evaluate the rules on them. */
async function open(t: Test, given?: Cluster) {
  const cluster = given ?? (await Cluster.open(t, { server: defaultLag }))
  if (given === undefined) await cluster.write(1)
  const series = ['shard_held_replicas', 'shard_failing_replicas', 'shard_disk_full'].flatMap((name) =>
    [11, 12, 13].map((id) => ({ name, id, values: [] as number[] })),
  )
  const checks: object[] = []
  let elapsedMs = -scrapeMs
  /** Scrapes for `ms`, at the end of which exactly these alerts must fire. */
  const expectAfter = async (ms: number, firing: Record<string, number> = {}) => {
    for (const endMs = elapsedMs + ms; elapsedMs < endMs; elapsedMs += scrapeMs) {
      await sleep(scrapeMs)
      for (const { name, id, values } of series) values.push(cluster.metrics.get(`${name} ${id}`) ?? 0)
    }
    checks.push({
      expr: 'group by (alertname, instance) (ALERTS{alertstate="firing"})',
      eval_time: `${elapsedMs}ms`,
      exp_samples: Object.entries(firing).map(([name, id]) => ({
        labels: `{alertname="${name}",instance="${id}"}`,
        value: 1,
      })),
    })
  }
  const evaluate = () => {
    const file = join(cluster.root, 'tests.yaml')
    const interval = `${scrapeMs}ms`
    const input = series.map(({ name, id, values }) => ({
      series: `${id === 13 ? 'quorate_' : ''}${name}{instance="${id}"}`,
      values: values.join(' '),
    }))
    const tests = [{ interval, input_series: input, promql_expr_test: checks }]
    writeFileSync(file, JSON.stringify({ rule_files: [rules], evaluation_interval: interval, tests }))
    const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' })
    t.equal(status, 0, stdout + stderr)
  }
  return { cluster, expectAfter, evaluate, series }
}

t.test('a rule fires for a hung apply, also while the server closes, and clears', options, async (t) => {
  const { cluster, expectAfter, evaluate } = await open(t)
  const { promise, resolve } = Promise.withResolvers<void>()
  cluster.disk(11).hook = (call) => call === 'apply' && promise
  void codeOf(cluster.client.write(shard, 'a'))
  await expectAfter(90_000, { ShardStorageHangs: 11 })
  const stopped = cluster.stop(11)
  await expectAfter(20_000, { ShardStorageHangs: 11 })
  resolve()
  await stopped
  await expectAfter(scrapeMs)
  evaluate()
})

for (const [role, id] of Object.entries({ leader: 11, follower: 13 }))
  t.test(
    `a rule fires for a ${role} whose storage keeps failing beside good reads, and clears`,
    options,
    async (t) => {
      const { cluster, expectAfter, evaluate } = await open(t)
      cluster.disk(id).hook = (call) =>
        (call === 'apply' || call === 'commit') && Promise.reject(new Error('ENOSPC'))
      await cluster.client.read(shard, null)
      const stop = cluster.load(1, 2_000)
      const reads = setInterval(() => void codeOf(cluster.client.read(shard, null)), 1_000)
      await expectAfter(150_000, { ShardStorageFailing: id })
      cluster.disk(id).hook = () => undefined
      await expectAfter(2 * scrapeMs)
      clearInterval(reads)
      await stop()
      evaluate()
    },
  )

t.test('no rule fires for a bad change on an idle shard, or for a long query', options, async (t) => {
  const { cluster, expectAfter, evaluate, series } = await open(t)
  cluster.disk(11).hook = (call) =>
    call === 'apply' ? Promise.reject(new Error('a constraint')) : sleep(25_000)
  await codeOf(cluster.client.write(shard, 'bad'))
  await expectAfter(70_000)
  t.ok(series.every(({ values }) => values.every((value) => value === 0)))
  const repeats = setInterval(() => void codeOf(cluster.client.write(shard, 'bad')), 1_000)
  await expectAfter(20_000)
  clearInterval(repeats)
  void codeOf(cluster.client.read(shard, null))
  for (let count = 0; count < 13; count++) await expectAfter(scrapeMs)
  t.ok(series.every(({ values }) => values.at(-1) === 0))
  evaluate()
})

t.test('a rule fires for an idle server below its reserve, and clears', options, async (t) => {
  const service = await Service.of(t)
  const { expectAfter, evaluate } = await open(t, service)
  await expectAfter(20_000)
  service.freeBytes.set(12, 0)
  await expectAfter(80_000, { ShardDiskFull: 12 })
  service.freeBytes.clear()
  await expectAfter(20_000)
  evaluate()
})
