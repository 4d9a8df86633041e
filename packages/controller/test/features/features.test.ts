import { given } from '@quorate/store'
import t from 'tap'
import { ConfigResource } from '../../src/state/configs.ts'
import { controller } from '../../src/definition.ts'
import { UpgradeType } from '../../src/operations/features/update-features.ts'

const { upgrade, safeDowngrade } = UpgradeType
const begun = given(controller, []).when.beginCluster({ clusterId: 'c' })
const elr = 'eligible.leader.replicas.version'
const level = (name: string, featureLevel: number) =>
  ({ type: 'features', set: { name, featureLevel } }) as const

t.test('a cluster begins once, with the newest features', async (t) => {
  t.same(
    Object.fromEntries(Array.from(begun.image.features, ({ name, featureLevel }) => [name, featureLevel])),
    {
      'metadata.version': 27,
      [elr]: 1,
      'group.version': 1,
      'transaction.version': 2,
    },
  )
  t.equal(begun.image.configs.get([ConfigResource.broker, '', 'min.insync.replicas'])?.value, '2')
  const { when } = given(controller, begun.records)
  t.match(when.beginCluster({ clusterId: 'c' }), { answer: undefined, records: [] })
  t.match(when.beginCluster({ clusterId: 'd' }), { answer: { code: 'INCONSISTENT_CLUSTER_ID' }, records: [] })
})

t.test('a cluster may begin with older features, but with none that need newer ones', async (t) => {
  const { when } = given(controller, [])
  const { image } = when.beginCluster({ clusterId: 'c', metadataVersion: 21 })
  t.same([...image.features], [{ name: 'metadata.version', featureLevel: 21 }])
  for (const input of [
    { metadataVersion: 28 },
    { metadataVersion: 22, features: { [elr]: 1 } },
    { features: { colour: 1 } },
  ])
    t.match(when.beginCluster({ clusterId: 'c', ...input }).answer, { code: 'INVALID_UPDATE_VERSION' })
})

t.test('no feature goes to a level that a broker or controller does not know', async (t) => {
  const node = { incarnationId: 'i', endPoints: [], features: [] }
  const records = [...begun.records, { type: 'controllers', set: { controllerId: 1, ...node } } as const]
  const { answer } = given(controller, records).when.updateFeatures({
    featureUpdates: [{ feature: 'share.version', maxVersionLevel: 1 }],
  })
  t.match(answer, { code: 'INVALID_UPDATE_VERSION', message: /controller 1/ })
})

t.test('features change together or not at all', async (t) => {
  const { when } = given(controller, begun.records)
  const on = { feature: 'share.version', maxVersionLevel: 1 }
  const down = { feature: 'metadata.version', maxVersionLevel: 25 }
  t.match(when.updateFeatures({ featureUpdates: [on, down] }), {
    answer: { code: 'INVALID_UPDATE_VERSION', message: /needs a downgrade/ },
    records: [],
  })
  const { image } = when.updateFeatures({ featureUpdates: [on, { ...down, upgradeType: safeDowngrade }] })
  t.equal(image.features.get('share.version')?.featureLevel, 1)
  t.equal(image.features.get('metadata.version')?.featureLevel, 25)
  const lossy = { ...down, maxVersionLevel: 22, upgradeType: safeDowngrade }
  t.match(when.updateFeatures({ featureUpdates: [lossy] }).answer, { message: /lost/ })
})

t.test('where eligible leaders come, all brokers have the same min.insync.replicas', async (t) => {
  const own = {
    resourceType: ConfigResource.broker,
    resourceName: '1',
    name: 'min.insync.replicas',
    value: '2',
  }
  const records = [level('metadata.version', 27), { type: 'configs', set: own } as const]
  const { image } = given(controller, records).when.updateFeatures({
    featureUpdates: [{ feature: elr, maxVersionLevel: 1, upgradeType: upgrade }],
  })
  t.same([...image.configs], [{ ...own, resourceName: '', value: '1' }])
})

t.test('controllers register where the metadata has a place for them', async (t) => {
  const input = { controllerId: 1, incarnationId: 'i', listeners: [], features: [] }
  const at = (version: number) =>
    given(controller, [level('metadata.version', version)]).when.registerController(input)
  t.match(at(14).answer, { code: 'UNSUPPORTED_VERSION' })
  t.equal(at(15).image.controllers.size, 1)
})

t.test('voters can always be changed, which no feature turns off', async (t) => {
  const at = (maxVersionLevel: number) =>
    given(controller, begun.records).when.updateFeatures({
      featureUpdates: [{ feature: 'kraft.version', maxVersionLevel }],
    })
  t.match(at(1), { answer: undefined, records: [] })
  t.match(at(0).answer, { code: 'INVALID_UPDATE_VERSION' })
})
