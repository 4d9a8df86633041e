import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { fileOf } from './cluster.ts'
import { documented, isInstalled } from './prometheus.ts'

/** A value that stays, or with a plus sign what a counter gains at each scrape. The instance comes first in a key. */
type Series = Readonly<Record<string, number | `+${number}`>>

/** Every node with `up`, `is_leader` and `ready`. */
const nodes = (...states: readonly (readonly [number, number?, number?])[]): Series =>
  Object.fromEntries(
    states.flatMap((state, index) =>
      ['up', 'quorate_store_is_leader', 'quorate_store_ready']
        .slice(0, state.length)
        .map((name, at) => [`${index + 1} ${name}`, state[at]!]),
    ),
  )
const healthy = nodes([1, 1, 1], [1, 0, 1], [1, 0, 1])

const cases: Readonly<Record<string, readonly [Series, ...firing: string[]]>> = {
  'a healthy store': [healthy],
  'every command fails': [
    { ...healthy, '1 quorate_command_duration_ms_count command="order",outcome="failed"': '+5' },
    'StoreCommandsFailing',
  ],
  'only the leader counts a spare voter': [
    { ...healthy, '1 quorate_store_spare_voters': 1, '2 quorate_store_spare_voters': 0 },
    'StoreNoSpareVoter',
  ],
  'a disk stalls, and so does the archive': [
    {
      ...healthy,
      '2 quorate_store_root_problem code="STORE_DISK_STALLED"': 1,
      '2 quorate_store_problem code="STORE_DISK_STALLED"': 1,
      '2 quorate_store_problem code="STORE_ARCHIVE_STALLED"': 1,
    },
    'StoreProblem STORE_DISK_STALLED',
  ],
  'Prometheus has an old password': [nodes([0], [0], [0]), 'StoreNodeDown', 'StoreNotScraped'],
  'only the leader cannot be scraped': [nodes([0], [1, 0, 1], [1, 0, 1]), 'StoreNodeDown'],
  'two nodes are down': [nodes([0], [0], [1, 0, 0]), 'StoreNodeDown', 'StoreNodeNotReady', 'StoreNoLeader'],
}

const defaults = { scrape_interval: '1m', evaluation_interval: '1m' }

for (const [whose, global] of Object.entries({
  "the manual's": documented.global,
  "Prometheus' default": {},
}))
  t.test(
    `the right alerts fire at ${whose} intervals`,
    { skip: !isInstalled && 'prometheus is not installed' },
    async (t) => {
      const { scrape_interval: interval, evaluation_interval } = { ...defaults, ...global }
      const tests = Object.entries(cases).map(([name, [series, ...firing]]) => ({
        name,
        interval,
        input_series: Object.entries(series).map(([key, value]) => {
          const [instance, metric, labels = ''] = key.split(' ')
          return {
            series: `${metric}{job="shop",instance="${instance}",${labels}}`,
            values: typeof value === 'number' ? `${value}+0x200` : `0${value}x200`,
          }
        }),
        promql_expr_test: [
          {
            expr: 'group by (alertname, code) (ALERTS{alertstate="firing"})',
            eval_time: '12m1s',
            exp_samples: firing.map((alert) => {
              const [alertname, code = ''] = alert.split(' ')
              return { labels: `{alertname="${alertname}"${code && `,code="${code}"`}}`, value: 1 }
            }),
          },
        ],
      }))
      const file = join(t.testdir(), 'tests.yaml')
      // A millisecond more keeps the evaluations from coinciding with the scrapes, which would give a range one more sample.
      const offset = `${evaluation_interval}1ms`
      const rules = { rule_files: [fileOf('deploy/shop/alerts.yaml')], evaluation_interval: offset, tests }
      writeFileSync(file, JSON.stringify(rules))
      const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' })
      t.equal(status, 0, stdout + stderr)
    },
  )
