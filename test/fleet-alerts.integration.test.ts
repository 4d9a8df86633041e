import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { manualClock, seededRandom } from '@quorate/base/testing'
import { addUnit, fleet, joinFleet, placeStably } from '@quorate/coordination'
import { openMemoryLog } from '@quorate/log/memory'
import { openMonitor } from '@quorate/monitor'
import { command, openStore, scope } from '@quorate/store'
import { localOrdering } from '@quorate/store/internal'
import t from 'tap'
import { z } from 'zod'

const isInstalled =
  spawnSync('promtool', ['--version']).error === undefined || process.env['QUORATE_REQUIRE_PROGRAMS'] === '1'
const rules = join(import.meta.dirname, '../deploy/prometheus/fleet-alerts.yaml')
const scrapeMs = 15_000

const workers = fleet(1, {})
const add = command({ workers }, { id: z.string() }, (tx, { id }) => addUnit(tx.workers, id))
const place = workers.onChange({ workers }, (tx, _change, at) => placeStably(tx.workers, at))
const definition = { site: scope(1, { workers, add, place }) }

t.test(
  "the rules fire on a monitor's scrapes of a broken fleet, and not in a deployment",
  { skip: !isInstalled && 'promtool is not installed' },
  async (t) => {
    const clock = manualClock()
    const ports = { clock, random: seededRandom(1), logger: silentLogger }
    await using monitor = await openMonitor({ host: '127.0.0.1', port: 0 })
    await using log = await openMemoryLog({ clock })
    await using store = await clock.settle(
      openStore(definition, { ...ports, monitor, log: localOrdering({ log, clock }) }),
    )
    const joinUntil = (crash: AbortSignal) => {
      // A member whose feed ends stops without a word to the leader.
      const changes = ({ signal }: { signal: AbortSignal }) =>
        store.changes({ signal: AbortSignal.any([signal, crash]) })
      const own = { image: store.image, attempt: store.attempt, changes } as typeof store
      return joinFleet(own, 'site.workers', {
        ...ports,
        work: (unit, { signal }) =>
          unit === 'bad' ? Promise.reject(new Error('bad')) : once(signal, 'abort'),
      })
    }
    const start = async () => {
      const crash = new AbortController()
      return { member: await clock.settle(joinUntil(crash.signal)), crash }
    }
    const series = new Map<string, string[]>()
    const checks: object[] = []
    let elapsedMs = -scrapeMs
    /** Scrapes for `ms`, at the end of which exactly these alerts must fire. */
    const expectAfter = async (ms: number, ...firing: string[]): Promise<void> => {
      for (const endMs = elapsedMs + ms; elapsedMs < endMs; elapsedMs += scrapeMs) {
        await clock.advance(scrapeMs)
        const body = await (await fetch(`http://${monitor.address}/metrics`)).text()
        for (const [, name, value] of body.matchAll(/^(quorate_(?:fleet_\S+|store_ready)) (\S+)$/gm))
          series.set(name!, [...(series.get(name!) ?? []), value!])
      }
      checks.push({
        expr: 'group by (alertname, fleet) (ALERTS{alertstate="firing"})',
        eval_time: `${elapsedMs}ms`,
        exp_samples: firing.map((name) => ({
          labels: `{alertname="${name}",fleet="site.workers"}`,
          value: 1,
        })),
      })
    }

    let worker = await start()
    for (const id of ['a', 'b']) await clock.settle(store.execute.site.add({ id }))
    // The worst deployment: the only worker stops before its successor starts.
    for (let round = 0; round < 12; round++) {
      await clock.settle(worker.member.close())
      await expectAfter(scrapeMs)
      worker = await start()
      await expectAfter(scrapeMs)
    }
    await clock.settle(store.execute.site.add({ id: 'bad' }))
    await expectAfter(330_000, 'FleetUnitsFailing')
    worker.crash.abort()
    await expectAfter(90_000, 'FleetDown')
    await expectAfter(240_000, 'FleetDown', 'FleetUnitsUnowned')
    t.equal(series.get('quorate_fleet_unowned_units{fleet="site.workers"}')?.at(-1), '3')
    await start()
    await expectAfter(scrapeMs)
    const loop = { isOver: false }
    const crashLoop = (): unknown =>
      loop.isOver ||
      clock.setTimer(5_000, () => {
        const crash = new AbortController()
        void joinUntil(crash.signal).then(() => (crash.abort(), crashLoop()))
      })
    crashLoop()
    await expectAfter(360_000, 'FleetMembersDying', 'FleetUnitsFailing')
    loop.isOver = true
    await clock.advance(10_000)

    const file = join(t.testdir(), 'tests.yaml')
    const interval = `${scrapeMs}ms`
    const input = Array.from(series, ([name, values]) => ({ series: name, values: values.join(' ') }))
    const tests = [{ interval, input_series: input, promql_expr_test: checks }]
    writeFileSync(file, JSON.stringify({ rule_files: [rules], evaluation_interval: interval, tests }))
    const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' })
    t.equal(status, 0, stdout + stderr)
  },
)
