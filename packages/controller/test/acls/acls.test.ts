import { given } from '@quorate/store'
import t from 'tap'
import { AclOperation, PatternType, Permission, ResourceType } from '../../src/state/acl.ts'
import { type AclFilter, findAcls } from '../../src/operations/acls/find-acls.ts'
import { controller } from '../../src/definition.ts'

const entry = {
  resourceType: ResourceType.topic as number,
  resourceName: 'orders',
  patternType: PatternType.literal as number,
  principal: 'User:alice',
  host: '*',
  operation: AclOperation.read as number,
  permissionType: Permission.allow as number,
}
const anything: AclFilter = {
  resourceType: ResourceType.any,
  resourceName: null,
  patternType: PatternType.any,
  principal: null,
  host: null,
  operation: AclOperation.any,
  permissionType: Permission.any,
}
const records = [
  { ...entry },
  { ...entry, resourceName: '*' },
  { ...entry, resourceName: 'ord', patternType: PatternType.prefixed },
  { ...entry, resourceName: 'payments', principal: 'User:bob', host: '10.0.0.1' },
  { ...entry, resourceType: ResourceType.group, permissionType: Permission.deny },
].map((acl, i) => ({ type: 'acls', set: { id: String(i), ...acl } }) as const)

t.test('an entry is added once, however often it is asked for', async (t) => {
  const { when } = given(controller, records)
  const { answer, records: written } = when.createAcls({
    creations: [entry, { ...entry, host: '10.0.0.2' }, { ...entry, host: '10.0.0.2' }],
  })
  t.match(answer, [{ error: undefined }, { error: undefined }, { error: undefined }])
  t.equal(written.length, 1)
})

t.test('an entry that means nothing is refused, and the others are added', async (t) => {
  const wrong = [
    { resourceType: ResourceType.any },
    { resourceType: 99 },
    { patternType: PatternType.match },
    { operation: AclOperation.any },
    { permissionType: Permission.any },
    { resourceName: '' },
    { resourceType: ResourceType.cluster },
    { principal: 'alice' },
  ]
  const { answer, image } = given(controller, []).when.createAcls({
    creations: [...wrong.map((part) => ({ ...entry, ...part })), entry],
  })
  t.match(answer, [...wrong.map(() => ({ error: 'INVALID_REQUEST' })), { error: undefined }])
  t.equal(image.acls.size, 1)
})

t.test('a filter matches the ACLs that have all its fields', async (t) => {
  const { image } = given(controller, records)
  const found = (filter: Partial<AclFilter>): string =>
    Array.from(findAcls(image, { ...anything, ...filter }), ({ id }) => id)
      .toSorted()
      .join('')
  t.equal(found({}), '01234')
  t.equal(found({ principal: 'User:bob' }), '3')
  t.equal(found({ host: '*', resourceType: ResourceType.topic }), '012')
  t.equal(found({ permissionType: Permission.deny }), '4')
  t.equal(found({ operation: AclOperation.write }), '')
  t.equal(found({ resourceName: 'orders' }), '04', 'the name as it stands')
  t.equal(found({ resourceName: 'orders', patternType: PatternType.match }), '0124', 'all that apply to it')
  t.equal(found({ resourceName: 'ord', patternType: PatternType.prefixed }), '2')
  t.equal(found({ resourceName: 'ord', patternType: PatternType.literal }), '')
})

t.test('matching ACLs are deleted, and each filter reports its matches', async (t) => {
  const { when } = given(controller, records)
  const filters = [
    { ...anything, resourceType: ResourceType.group },
    { ...anything, permissionType: Permission.deny },
    { ...anything, operation: 99 },
  ]
  const { answer, image } = when.deleteAcls({ filters })
  t.match(answer, [
    { error: undefined, matching: [{ id: '4' }] },
    { error: undefined, matching: [{ id: '4' }] },
    { error: 'INVALID_REQUEST', matching: [] },
  ])
  t.equal(image.acls.size, 4)
})

t.test('a request for too much is refused as a whole', async (t) => {
  const creations = Array.from({ length: 10_001 }, (_, i) => ({ ...entry, host: String(i) }))
  const many = creations.map((acl, i) => ({ type: 'acls', set: { id: String(i), ...acl } }) as const)
  const { when } = given(controller, many)
  t.match(when.deleteAcls({ filters: [anything] }), { answer: { code: 'INVALID_REQUEST' }, records: [] })
  const filters = Array.from({ length: 40 }, () => ({ ...anything, host: 'x' }))
  t.match(when.deleteAcls({ filters }), { answer: { code: 'POLICY_VIOLATION' }, records: [] })
  t.match(when.createAcls({ creations }), { answer: { code: 'POLICY_VIOLATION' }, records: [] })
})
