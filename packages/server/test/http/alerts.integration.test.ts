import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { deployed, skipWithout } from './support.ts'

t.test(
  'QuorateNodeProblem fires for a problem of five minutes, clears with it, and ignores a restart',
  { skip: skipWithout('promtool') },
  async (t) => {
    // One value for each minute.
    const problems = { stalled: '0 1x9 0x5', restarted: '0 1 2 1 0x12', healthy: '0x16' }
    const series = Object.entries(problems).map(([instance, values]) => ({
      series: `quorate_store_problems{job="quorate",instance="${instance}"}`,
      values,
    }))
    const firingAt = (minute: number, ...instances: readonly string[]) => ({
      expr: 'count by (instance) (ALERTS{alertname="QuorateNodeProblem",alertstate="firing"})',
      eval_time: `${minute}m`,
      exp_samples: instances.map((instance) => ({ labels: `{instance="${instance}"}`, value: 1 })),
    })
    const checks = [firingAt(3), firingAt(5), firingAt(6, 'stalled'), firingAt(10, 'stalled'), firingAt(11)]
    const tests = [{ interval: '1m', input_series: series, promql_expr_test: checks }]
    const file = join(t.testdir(), 'tests.yaml')
    writeFileSync(file, JSON.stringify({ rule_files: [deployed('prometheus/alerts.yaml')], tests }))
    const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' })
    t.equal(status, 0, stdout + stderr)
  },
)
