// Virtual time.
import t from 'tap'
import {
  changeQuotas,
  listQuotas,
  type QuotaOptions,
  quotasOutput,
  quotasTable,
} from '../../src/admin/quotas.ts'
import { openCluster } from './cluster.ts'

t.test('quotas are for users, their clients, addresses, and all others', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  const give = (options: QuotaOptions, name: string, value: string) =>
    changeQuotas(cluster, options, { set: new Map([[name, value]]) })
  quotasOutput.parse(await give({ user: 'alice' }, 'producer_byte_rate', '1000'))
  await give({ user: 'alice', clientId: 'app' }, 'consumer_byte_rate', '1e3')
  await give({ userDefault: true }, 'request_percentage', '12.5')
  await give({ ip: '10.0.0.1' }, 'connection_creation_rate', '7')

  const all = quotasOutput.parse(await listQuotas(cluster, {}))
  t.equal(all.length, 4)
  t.match(quotasTable(all), /every other user +request_percentage +12\.5/)
  t.equal((await listQuotas(cluster, { user: 'alice' })).length, 2)
  t.same(await listQuotas(cluster, { userDefault: true }), [
    { entity: { user: null }, quotas: { request_percentage: 12.5 } },
  ])
  await changeQuotas(cluster, { ip: '10.0.0.1' }, { remove: ['connection_creation_rate'] })
  t.same(await listQuotas(cluster, { ip: '10.0.0.1' }), [])
})

t.test('quotas without an entity, for two entities, or with a non-numeric value are refused', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  const set = new Map([['producer_byte_rate', '1000']])
  await t.rejects(changeQuotas(cluster, {}, { set }), { code: 'USAGE' })
  await t.rejects(changeQuotas(cluster, { user: 'a', userDefault: true }, { set }), { code: 'USAGE' })
  const many = new Map([['producer_byte_rate', 'many']])
  await t.rejects(changeQuotas(cluster, { user: 'a' }, { set: many }), { code: 'USAGE' })
  t.match(await changeQuotas(cluster, { ip: 'home' }, { set }), [
    { error: 'INVALID_REQUEST', message: /^ip home/ },
  ])
})
