import { join } from 'node:path'
import t from 'tap'
import { loadCheckedConfig, parseConfig } from '../../src/config/load-config.ts'

const valid = `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@localhost:9093
listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
log.dirs=data
`

for (const line of [
  'group.consumer.session.timeout.ms=5000',
  'group.coordinator.rebalance.protocols=consumer',
  'transaction.state.log.num.partitions=2000',
  'transaction.max.timeout.ms=${TXN}',
]) {
  t.test(`${line}, which release 0.3 ignored, is skipped with a warning`, async (t) => {
    const path = join(t.testdir({ 'server.properties': valid + line }), 'server.properties')
    const { config, warnings } = loadCheckedConfig(path)
    t.same(config.kafka, parseConfig(valid, path).kafka)
    t.match(warnings, [`server.properties:7: "${line.split('=')[0]}"`])
  })
}
