import { execFile, spawnSync } from 'node:child_process'
import { promisify } from 'node:util'
import * as platformatic from '@platformatic/kafka'
import t from 'tap'
import { startQuorumAndBroker } from './support/quorum-and-broker.ts'
import { kafkajs } from './support/requests.ts'

const isMissing = spawnSync('kcat', ['-V']).error !== undefined
if (isMissing && process.env['QUORATE_REQUIRE_PROGRAMS'] === '1') throw new Error('kcat is not installed')
const skip = isMissing && 'kcat is not installed'

t.test('clients that start during an election of the controllers work', { skip }, async (t) => {
  const cluster = await startQuorumAndBroker(t)
  const { address } = cluster

  const viaKcat = async () => {
    const kcat = (...args: string[]) => promisify(execFile)('kcat', ['-b', address, '-q', '-t', 't', ...args])
    const producing = kcat('-P')
    producing.child.stdin!.end('a')
    await producing
    return (await kcat('-C', '-c', '1')).stdout
  }
  const viaKafkajs = async () => {
    const admin = kafkajs({ bootstrapServers: [address] }).admin()
    t.teardown(() => admin.disconnect())
    await admin.connect()
    const resources = [{ type: 2, name: 't', configNames: ['cleanup.policy'] }]
    const described = await admin.describeConfigs({ resources, includeSynonyms: false })
    return described.resources[0]!.configEntries[0]!.configValue
  }
  const viaPlatformatic = async () => {
    const admin = new platformatic.Admin({ clientId: 'plt', bootstrapBrokers: [address] })
    t.teardown(() => admin.close())
    const resources = [{ resourceType: 2 as const, resourceName: 't', configurationKeys: ['cleanup.policy'] }]
    return (await admin.describeConfigs({ resources }))[0]!.configs[0]!.value
  }

  cluster.isolateLeader()
  t.strictSame(await Promise.all([viaKcat(), viaKafkajs(), viaPlatformatic()]), ['a\n', 'delete', 'delete'])
})
