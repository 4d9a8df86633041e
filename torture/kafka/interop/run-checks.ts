import { join } from 'node:path'
import { defineCampaign } from '../../runner/campaign.ts'
import { ProcessCluster, quorate } from '../cluster.ts'
import { requireKafkaJars } from '../java.ts'
import { applications } from './applications.ts'
import { checks as tools } from './checks.ts'
import { coordinatorChecks } from './coordinators.ts'
import { rollingRestart } from './rolling-restart.ts'
import { runRoutine } from './routine.ts'
import { streamsChecks } from './streams.ts'

const checks: typeof tools = {
  ...tools,
  ...coordinatorChecks,
  ...streamsChecks,
  ...applications,
  'rolling-restart': rollingRestart,
}

export const interopChecks = defineCampaign({
  name: 'interop',
  help: `Runs kafka-python, the Java client, franz-go, Apache Kafka's tools, Streams, Connect and MirrorMaker 2 against four nodes.
Needs JDK 25, Maven, Go 1.27 and Python 3.15. With --suites, it runs the clients' own tests instead.`,
  flags: {},
  operands: [...Object.keys(checks), 'routine'],
  async run({ operands, directory, report, addRow }) {
    requireKafkaJars()
    const violations: string[] = []
    const attempt = async (name: string, check: () => Promise<void>): Promise<void> => {
      report(name)
      try {
        await check()
        addRow({ check: name, ok: true })
      } catch (error) {
        addRow({ check: name, ok: false })
        violations.push(`${name}: ${(error as Error).message}`)
      }
    }
    // The routine adds and removes a broker, so it has a cluster of its own.
    if (operands.includes('routine')) await attempt('routine', () => runRoutine(join(directory, 'routine')))
    const others = operands.filter((name) => name !== 'routine')
    if (others.length === 0) return { violations }
    await using cluster = await ProcessCluster.format({ server: quorate(), directory, nodes: 4 })
    cluster.start()
    await cluster.settled()
    const target = { cluster, bootstrap: cluster.brokers.join(','), directory }
    for (const name of others) await attempt(name, () => checks[name]!(target))
    return { violations }
  },
})
