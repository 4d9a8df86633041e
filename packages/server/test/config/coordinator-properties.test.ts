import t from 'tap'
import { parseConfig } from '../../src/config/load-config.ts'

const valid = `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@localhost:9093
listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
log.dirs=data
`

for (const [line, message] of [
  ['group.consumer.session.timeout.ms=5000', /group\.consumer\.heartbeat\.interval\.ms/],
  ['group.coordinator.rebalance.protocols=consumer', /:7: .*must include classic/],
  ['transaction.state.log.num.partitions=2000', /:7: "transaction\.state/],
  ['transaction.max.timeout.ms=${TXN}', /:7: "transaction\.max/],
] as const) {
  t.test(`${line} is refused`, async (t) => {
    t.throws(() => parseConfig(valid + line, 'server.properties'), { code: 'CONFIG_INVALID', message })
  })
}
