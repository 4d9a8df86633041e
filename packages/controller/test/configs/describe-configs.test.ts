import { given } from '@quorate/store'
import t from 'tap'
import { ConfigResource } from '../../src/state/configs.ts'
import { type ConfigSource, describeConfigs } from '../../src/operations/configs/describe-configs.ts'
import { controller } from '../../src/definition.ts'

const set = (resourceType: number, resourceName: string, name: string, value: string) =>
  ({ type: 'configs', set: { resourceType, resourceName, name, value } }) as const
const { topic, broker } = ConfigResource
const { image } = given(controller, [
  { type: 'topics', set: { topicId: 'a', name: 'orders' } },
  set(topic, 'orders', 'cleanup.policy', ' compact , delete'),
  set(broker, '', 'log.retention.hours', '2'),
  set(broker, '', 'ssl.key.password', 'secret'),
  set(broker, '1', 'num.io.threads', '3'),
  set(broker, '1', 'my.plugin', 'secret'),
])
const source: typeof ConfigSource = {
  topic: 1,
  broker: 2,
  cluster: 3,
  default: 5,
  clientMetrics: 7,
  group: 8,
}
const describe = (resourceType: number, resourceName: string, names?: readonly string[]) =>
  describeConfigs(image, { resourceType, resourceName }, names)

t.test('a config is the value of its topic, else the cluster-wide value, else the default', async (t) => {
  t.match(describe(topic, 'orders', ['cleanup.policy', 'retention.ms', 'segment.bytes']), [
    { name: 'cleanup.policy', value: 'compact,delete', source: source.topic, type: 'LIST' },
    {
      name: 'retention.ms',
      value: '7200000',
      source: source.cluster,
      synonyms: [
        { name: 'log.retention.hours', value: '2' },
        { name: 'log.retention.ms', value: '604800000', source: source.default },
      ],
    },
    { name: 'segment.bytes', value: '1073741824', source: source.default },
  ])
})

t.test('a broker has its own configs, those of all brokers, and defaults', async (t) => {
  t.match(describe(broker, '1', ['num.io.threads', 'num.partitions']), [
    { value: '3', source: source.broker, synonyms: [{}, { value: '8', source: source.default }] },
    { value: '1', source: source.default },
  ])
  t.equal((describe(broker, '') as readonly object[]).length, 2, 'only what is set for all of them')
})

t.test('what may be secret is not shown', async (t) => {
  const shown = JSON.stringify([describe(broker, ''), describe(broker, '1')])
  t.notMatch(shown, 'secret')
  t.match(shown, 'my.plugin')
})

t.test('a topic that is not there has no configs', async (t) => {
  t.match(describe(topic, 'payments'), { error: 'UNKNOWN_TOPIC_OR_PARTITION' })
  t.match(describe(topic, ''), { error: 'INVALID_REQUEST' })
})
