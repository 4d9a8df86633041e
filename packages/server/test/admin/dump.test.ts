// Virtual time.
import { controller } from '@quorate/controller'
import t from 'tap'
import { openStore } from '@quorate/store'
import { addAcls, removeAcls } from '../../src/admin/acls.ts'
import { changeConfigs } from '../../src/admin/configs.ts'
import { dumpOutput, type DumpOptions, dumpRecords } from '../../src/admin/dump.ts'
import { changeQuotas } from '../../src/admin/quotas.ts'
import { removePassword, setPassword } from '../../src/admin/users.ts'
import { openCluster } from './cluster.ts'

async function dumped(path: string, options?: DumpOptions) {
  const records = []
  for await (const record of dumpRecords(path, options))
    records.push(dumpOutput.parse(JSON.parse(JSON.stringify(record))))
  return records
}

/** Has some records of most kinds written. */
async function write(path: string): Promise<void> {
  await using cluster = await openCluster({ path })
  await cluster.execute.createTopics({ topics: [{ name: 'orders' }, { name: 'old' }] })
  await cluster.execute.deleteTopics({ topics: [{ name: 'old' }] })
  const brokers = { kind: 'cluster', name: '' } as const
  const set = new Map([['ssl.key.password', 'pencil']])
  await changeConfigs(cluster, [{ ...brokers, set, unset: [] }])
  await changeConfigs(cluster, [{ ...brokers, set: new Map(), unset: ['ssl.key.password'] }])
  const alice = { name: 'alice', mechanism: 'SCRAM-SHA-256' } as const
  await setPassword(cluster, { ...alice, password: 'pencil', iterations: 4_096 })
  await removePassword(cluster, 'alice', 'SCRAM-SHA-256')
  await changeQuotas(cluster, { user: 'alice' }, { set: new Map([['producer_byte_rate', '5']]) })
  await changeQuotas(cluster, { user: 'alice' }, { remove: ['producer_byte_rate'] })
  await addAcls(cluster, { allowPrincipal: ['User:alice'], topic: ['orders'] })
  await removeAcls(cluster, { topic: ['orders'] })
}

t.test('the log of a stopped node is printed under the names of Kafka, without secrets', async (t) => {
  const path = t.testdir()
  await write(path)
  const records = await dumped(path)
  const types = new Set(records.map(({ type }) => type))
  for (const type of [
    'FeatureLevelRecord',
    'RegisterBrokerRecord',
    'BrokerRegistrationChangeRecord',
    'TopicRecord',
    'PartitionRecord',
    'RemoveTopicRecord',
    'ConfigRecord',
    'UserScramCredentialRecord',
    'RemoveUserScramCredentialRecord',
    'ClientQuotaRecord',
    'AccessControlEntryRecord',
    'RemoveAccessControlEntryRecord',
  ])
    t.ok(types.has(type), type)
  const dataOf = (type: string): readonly object[] =>
    records.filter((record) => record.type === type).map(({ data }) => data)
  t.match(dataOf('TopicRecord'), [{ name: 'orders' }, { name: 'old' }])
  t.match(dataOf('ConfigRecord').slice(-2), [
    { value: '(hidden)' },
    { name: 'ssl.key.password', value: null },
  ])
  t.match(dataOf('ClientQuotaRecord'), [
    { entity: [{ entityType: 'user', entityName: 'alice' }], value: 5, remove: false },
    { remove: true },
  ])
  t.match(dataOf('UserScramCredentialRecord'), [{ storedKey: '(hidden)', iterations: 4_096 }])
  t.ok(records.every(({ offset, time }) => offset !== undefined && time !== undefined))
  t.same(await dumped(`${path}/log`), records, 'the log alone')
})

t.test('a snapshot is printed row by row', async (t) => {
  const path = t.testdir()
  await write(path)
  await t.rejects(dumped(path, { snapshot: true }), { code: 'USAGE' }, 'there is none yet')
  const store = await openStore(controller, { path })
  await store.snapshot()
  await store.close()
  const rows = await dumped(path, { snapshot: true })
  t.match(
    rows.filter(({ type }) => type === 'TopicRecord'),
    [{ data: { name: 'orders' } }],
  )
  t.equal(rows.filter(({ type }) => type === 'RegisterBrokerRecord').length, 3)
  t.same(await dumped(`${path}/snapshots`), rows, 'the snapshots alone')
  await t.rejects(dumped(`${path}/nowhere`), { code: 'STORE_DIRECTORY_INVALID' })
})
