import { given } from '@quorate/store'
import t from 'tap'
import { controller } from '../../src/definition.ts'
import {
  describeClientQuotas,
  MatchType,
  type QuotaFilter,
} from '../../src/operations/quotas/describe-client-quotas.ts'

const alice = { entityType: 'user', entityName: 'alice' }
const anyClient = { entityType: 'client-id', entityName: null }
const rate = { key: 'producer_byte_rate', value: 1_000 }
const set = given(controller, []).when.alterClientQuotas({
  entries: [
    { entity: [alice], ops: [rate, { key: 'request_percentage', value: 12.5 }] },
    { entity: [anyClient, alice], ops: [rate] },
    {
      entity: [{ entityType: 'ip', entityName: '::1' }],
      ops: [{ key: 'connection_creation_rate', value: 5 }],
    },
  ],
})

t.test('quotas are found by the components of their entity', async (t) => {
  const found = (components: readonly QuotaFilter[], strict?: boolean) =>
    describeClientQuotas(set.image, components, strict)
  const user: QuotaFilter = { entityType: 'user', matchType: MatchType.exact, match: 'alice' }
  const ofAlice = { entity: [alice], values: { producer_byte_rate: 1_000, request_percentage: 12.5 } }
  const both = { entity: [anyClient, alice], values: { producer_byte_rate: 1_000 } }
  t.same(found([user]), [both, ofAlice])
  t.same(found([user], true), [ofAlice])
  t.same(found([{ entityType: 'client-id', matchType: MatchType.default, match: null }]), [both])
  t.same(found([{ ...user, matchType: MatchType.any, match: null }], true), [ofAlice])
  t.equal((found([]) as readonly object[]).length, 3)
  t.match(found([user, user]), { error: 'INVALID_REQUEST' })
  t.match(found([{ ...user, match: null }]), { error: 'INVALID_REQUEST' })
  t.match(found([{ ...user, entityType: 'ip' }, user]), { error: 'INVALID_REQUEST' })
  t.match(found([{ ...user, entityType: 'colour' }]), { error: 'UNSUPPORTED_VERSION' })
})

t.test('each entity changes atomically, independently of the others', async (t) => {
  const { when } = given(controller, set.records)
  const { answer, records } = when.alterClientQuotas({
    entries: [
      {
        entity: [alice],
        ops: [
          { key: rate.key, remove: true },
          { key: 'colour', value: 1 },
        ],
      },
      { entity: [alice, anyClient], ops: [{ key: rate.key, remove: true }] },
      { entity: [anyClient], ops: [rate] },
      { entity: [anyClient], ops: [rate] },
      { entity: [{ entityType: 'ip', entityName: 'localhost' }], ops: [] },
    ],
  })
  t.match(answer, [
    { error: 'INVALID_REQUEST' },
    { error: undefined },
    { error: 'INVALID_REQUEST' },
    { error: 'INVALID_REQUEST' },
    { error: 'INVALID_REQUEST' },
  ])
  t.equal(records.length, 1)
})

t.test('a request that names too much is refused as a whole', async (t) => {
  const entries = Array.from({ length: 10_001 }, () => ({ entity: [], ops: [] }))
  t.match(given(controller, []).when.alterClientQuotas({ entries }).answer, { code: 'POLICY_VIOLATION' })
})
