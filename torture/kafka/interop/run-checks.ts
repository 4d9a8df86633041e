/**
 * Runs python3-kafka, the Java client, Apache Kafka's tools, Streams, Connect and MirrorMaker 2 against four Quorate processes:
 *
 *     pnpm interop [python] [groups] [topics] [configs] [acls] [reassignments] [quorum]
 *                  [transactions] [consumer-protocol] [streams] [exactly-once] [connect] [mirror]
 *
 * Needs JDK 17, Maven, and python3-kafka for /usr/bin/python3 or for the interpreter in PYTHON. Exits with 1 if a check fails.
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ProcessCluster, quorate } from '../cluster.ts'
import { prepareKafkaJars } from '../java.ts'
import { applications } from './applications.ts'
import { checks as tools } from './checks.ts'
import { coordinatorChecks } from './coordinators.ts'
import { streamsChecks } from './streams.ts'

const checks = { ...tools, ...coordinatorChecks, ...streamsChecks, ...applications }
const known = Object.keys(checks)
const names = process.argv.length > 2 ? process.argv.slice(2) : known
if (!names.every((name) => known.includes(name))) {
  process.stderr.write(`unknown check; the checks are ${known.join(', ')}\n`)
  process.exit(2)
}
if (!prepareKafkaJars()) process.exit(1)

const directory = await mkdtemp(join(tmpdir(), 'quorate-interop-'))
let failures = 0
{
  await using cluster = await ProcessCluster.format({ server: quorate(), directory, nodes: 4 })
  cluster.start()
  await cluster.settled()
  for (const name of names) {
    try {
      await checks[name]!({ cluster, bootstrap: cluster.brokers.join(','), directory })
      process.stdout.write(`ok      ${name}\n`)
    } catch (error) {
      failures += 1
      process.stdout.write(`FAILED  ${name}: ${(error as Error).message}\n`)
    }
  }
}
if (failures === 0) await rm(directory, { recursive: true })
else process.stderr.write(`the logs of the nodes are in ${directory}\n`)
process.exitCode = failures === 0 ? 0 : 1
