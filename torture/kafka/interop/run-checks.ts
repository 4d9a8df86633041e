import { defineCampaign } from '../../runner/campaign.ts'
import { ProcessCluster, quorate } from '../cluster.ts'
import { requireKafkaJars } from '../java.ts'
import { applications } from './applications.ts'
import { checks as tools } from './checks.ts'
import { coordinatorChecks } from './coordinators.ts'
import { streamsChecks } from './streams.ts'

const checks = { ...tools, ...coordinatorChecks, ...streamsChecks, ...applications }

export const interopChecks = defineCampaign({
  name: 'interop',
  help: `Runs python3-kafka, the Java client, Apache Kafka's tools, Streams, Connect and MirrorMaker 2 against four nodes.
Needs JDK 17, Maven, and python3-kafka for /usr/bin/python3 or for the interpreter in PYTHON. With --suites, it runs the
clients' own tests instead.`,
  flags: {},
  operands: Object.keys(checks),
  async run({ operands, directory, report, addRow }) {
    requireKafkaJars()
    await using cluster = await ProcessCluster.format({ server: quorate(), directory, nodes: 4 })
    cluster.start()
    await cluster.settled()
    const violations: string[] = []
    for (const name of operands) {
      report(name)
      try {
        await checks[name]!({ cluster, bootstrap: cluster.brokers.join(','), directory })
        addRow({ check: name, ok: true })
      } catch (error) {
        addRow({ check: name, ok: false })
        violations.push(`${name}: ${(error as Error).message}`)
      }
    }
    return { violations }
  },
})
