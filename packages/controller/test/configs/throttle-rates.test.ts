import t from 'tap'
import { definitionsOf } from '../../src/operations/configs/check-configs.ts'
import { describeConfigs } from '../../src/operations/configs/describe-configs.ts'
import { appliedConfigs, explainConfig } from '../../src/operations/configs/explain-config.ts'
import { ConfigResource } from '../../src/state/configs.ts'
import { TestCluster } from '../plane/cluster.ts'

const broker = { resourceType: ConfigResource.broker, resourceName: '1' }

function alter(cluster: TestCluster, values: Record<string, string>, command = 'incrementalAlterConfigs') {
  const configs = Object.entries(values).map(([name, value]) =>
    command === 'legacyAlterConfigs' ? { name, value } : { name, value, configOperation: 0 },
  )
  const [result] = cluster.run(command, { resources: [{ ...broker, configs }] }) as { error?: string }[]
  return result!.error
}

t.test('every config that has an effect has a definition, and is not a secret', async (t) => {
  for (const [resourceType, names] of appliedConfigs) {
    const typeOf = (name: string) => definitionsOf.get(resourceType)!.get(name)?.type ?? 'PASSWORD'
    t.same(
      names.filter((name) => typeOf(name) === 'PASSWORD'),
      [],
    )
  }
})

for (const name of ['leader.replication.throttled.rate', 'follower.replication.throttled.rate']) {
  t.test(`${name} is validated and shown`, async (t) => {
    const cluster = new TestCluster()
    for (const value of ['10MB', '5e7', '1.5', 'fast', 'NaN'])
      t.equal(alter(cluster, { [name]: value }), 'INVALID_CONFIG', value)
    for (const value of ['-1', '0', '5000000']) {
      t.equal(alter(cluster, { [name]: value }), undefined)
      t.match(describeConfigs(cluster.image, broker, [name]), [{ value, isSensitive: false, type: 'LONG' }])
      t.equal(explainConfig(broker, name, value).warning, undefined)
    }
  })

  t.test(`${name} accepts other ways to ask for no limit, with a warning`, async (t) => {
    const cluster = new TestCluster()
    for (const value of ['', 'none', 'Infinity', '-2', String(2 ** 63)]) {
      t.equal(alter(cluster, { [name]: value }), undefined, value)
      t.match(explainConfig(broker, name, value).warning, /no effect/)
    }
  })

  t.test(`an invalid ${name} of 0.8 is shown with a warning, and blocks no other change`, async (t) => {
    const cluster = new TestCluster()
    const { engine } = cluster
    const stored = engine.encodeRecords([{ type: 'configs', set: { ...broker, name, value: '10MB' } }])
    cluster.state = engine.fold(cluster.state, stored, { now: 0 })
    t.match(describeConfigs(cluster.image, broker, [name]), [{ value: '10MB' }])
    t.match(explainConfig(broker, name, '10MB').warning, /no effect: its value is invalid/)
    t.equal(alter(cluster, { 'max.connections': '5' }), undefined)
    t.equal(alter(cluster, { [name]: '10MB', 'max.connections': '6' }, 'legacyAlterConfigs'), undefined)
    t.equal(alter(cluster, { [name]: '20MB' }), 'INVALID_CONFIG')
  })
}
