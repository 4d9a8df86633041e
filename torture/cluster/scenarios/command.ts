import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { defineCampaign } from '../../runner/campaign.ts'
import { choice } from '../../runner/flags.ts'
import { Cluster } from '../cluster.ts'
import { deadBroker } from './dead-broker.ts'
import { fullOutput } from './full-output.ts'
import { oneOfThirty } from './one-of-thirty.ts'
import { powerCut } from './power-cut.ts'
import { rollingRestarts } from './rolling-restarts.ts'
import { isKept, type Scenario } from './scenario.ts'
import { selfFencing } from './self-fencing.ts'
import { silentController } from './silent-controller.ts'
import { stopAll } from './stop-all.ts'

const scenarios: readonly Scenario[] = [
  selfFencing,
  deadBroker,
  powerCut,
  stopAll,
  oneOfThirty,
  silentController,
  rollingRestarts,
  fullOutput,
]

export const clusterScenarios = defineCampaign({
  name: 'cluster --scenario',
  help: `Injects single failures into a cluster, and measures how long their effects last.
Fails if a measurement exceeds its limit. The time that a process waited for a CPU ("starved ms") does not count.`,
  flags: {
    scenario: choice(['all', ...scenarios.map(({ name }) => name)], 'what to run'),
  },
  async run({ scenario: wanted, directory, report, addRow }) {
    await keepCompiled(join(directory, 'warm-up'))
    const violations: string[] = []
    for (const scenario of scenarios.filter(({ name }) => wanted === 'all' || wanted === name)) {
      report(scenario.name)
      const home = join(directory, scenario.name)
      mkdirSync(home)
      const measured = await scenario.run(home)
      for (const measurement of measured) {
        const { what, most } = measurement
        const value = Math.round(measurement.value)
        const starvedMs = measurement.starvedMs === undefined ? undefined : Math.round(measurement.starvedMs)
        addRow({ scenario: scenario.name, what, value, starvedMs, most, isKept: isKept(measurement) })
        if (!isKept(measurement)) violations.push(`${scenario.name}: ${what}: ${value} exceeds ${most}`)
      }
      if (measured.every(isKept)) rmSync(home, { recursive: true })
    }
    return { violations }
  },
})

/** A process whose code is new writes what it has compiled to the disk when it ends in order, and ends later. That is not measured. */
async function keepCompiled(directory: string): Promise<void> {
  mkdirSync(directory)
  {
    await using cluster = await Cluster.start({ directory, controllers: 1, brokers: 1 })
    await Promise.all(cluster.nodes.map((node) => node.kill('SIGTERM')))
  }
  rmSync(directory, { recursive: true })
}
