// Virtual time.
import t from 'tap'
import { aclsOutput, aclsTable, addAcls, listAcls, removeAcls } from '../../src/admin/acls.ts'
import type { AclOptions } from '../../src/admin/acl-options.ts'
import { openCluster } from './cluster.ts'

t.test('what producers and consumers need is added in one go, listed and removed', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  const alice = { allowPrincipal: ['User:alice'], topic: ['orders'] }
  const added = aclsOutput.parse(await addAcls(cluster, { ...alice, consumer: true, group: ['billing'] }))
  t.same(
    added.map(({ resourceType, operation }) => [resourceType, operation]),
    [
      ['topic', 'read'],
      ['topic', 'describe'],
      ['group', 'read'],
    ],
  )
  await addAcls(cluster, { ...alice, producer: true, idempotent: true })
  t.equal((await listAcls(cluster, {})).length, 6, 'to describe the topic was there already')
  const ofTopic = await listAcls(cluster, { topic: ['orders'], principal: ['User:alice'] })
  t.match(aclsTable(ofTopic), /topic +orders +literal +User:alice +\* +write +allow/)

  const removed = await removeAcls(cluster, { topic: ['orders'], operation: ['Write'] })
  t.match(removed, [{ operation: 'write' }])
  t.equal((await removeAcls(cluster, { principal: ['User:alice'] })).length, 5)
  t.same(await listAcls(cluster, {}), [])
})

t.test('prefixes, denials and hosts are kept as they are given', async (t) => {
  await using cluster = await openCluster({ path: t.testdir() })
  const options = {
    topic: ['shop-'],
    resourcePatternType: 'PREFIXED',
    denyPrincipal: ['User:eve'],
    denyHost: ['10.0.0.1', '10.0.0.2'],
    operation: ['describe_configs'],
  }
  t.match(await addAcls(cluster, options), [
    { patternType: 'prefixed', host: '10.0.0.1', operation: 'describeConfigs', permission: 'deny' },
    { host: '10.0.0.2' },
  ])
  t.equal((await listAcls(cluster, { topic: ['shop-orders'], resourcePatternType: 'match' })).length, 2)
  t.equal((await listAcls(cluster, { topic: ['shop-orders'] })).length, 0)
})

t.test(
  'options that say too little, or two things at once, are refused before anything is asked',
  async (t) => {
    await using cluster = await openCluster({ path: t.testdir() })
    const who = { allowPrincipal: ['User:alice'] }
    const wrong: readonly AclOptions[] = [
      who,
      { topic: ['a'] },
      { topic: ['a'], allowPrincipal: ['alice'] },
      { topic: ['a'], allowHost: ['*'] },
      { ...who, topic: ['a'], operation: ['fly'] },
      { ...who, topic: ['a'], resourcePatternType: 'round' },
      { ...who, topic: ['a'], consumer: true },
      { ...who, topic: ['a'], producer: true, operation: ['read'] },
      { ...who, topic: ['a'], producer: true, cluster: true },
    ]
    for (const options of wrong)
      await t.rejects(addAcls(cluster, options), { code: 'USAGE' }, JSON.stringify(options))
    await t.rejects(removeAcls(cluster, {}), { code: 'USAGE' }, 'nobody removes everything by mistake')
    t.match(await addAcls(cluster, { ...who, topic: ['a'], operation: ['any'] }), [
      { error: 'INVALID_REQUEST' },
    ])
  },
)
