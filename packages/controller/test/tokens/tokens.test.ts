import { given, Refusal } from '@quorate/store'
import t from 'tap'
import { defineController } from '../../src/definition.ts'
import { describeDelegationTokens } from '../../src/operations/tokens/describe-delegation-tokens.ts'

const secret = 'known to controllers and brokers'
const controller = defineController({
  tokenSecret: secret,
  tokenMaxLifetimeMs: 10_000,
  tokenRenewPeriodMs: 1_000,
})
const begun = [{ type: 'features', set: { name: 'metadata.version', featureLevel: 27 } }] as const
const made = given(controller, begun, { now: 5_000 }).when.createDelegationToken({
  requester: 'User:alice',
  renewers: ['User:bob'],
})
if (made.answer instanceof Refusal) throw made.answer
const { hmac, tokenId } = made.answer
const at = (now: number) => given(controller, [...begun, ...made.records], { now }).when

t.test('what proves a token is in no record, and another secret makes it another', async (t) => {
  t.equal(hmac.length, 64)
  t.match(made.records, [{ set: { tokenId, maxTimestamp: 15_000, expirationTimestamp: 6_000 } }])
  const written = JSON.stringify(made.records)
  t.notMatch(written, Buffer.from(hmac).toString('base64'))
  t.notMatch(written, secret)
  const other = given(defineController({ tokenSecret: 'other' }), [...begun, ...made.records])
  const { answer } = other.when.renewDelegationToken({ hmac, requester: 'User:alice' })
  t.match(answer, { code: 'DELEGATION_TOKEN_NOT_FOUND' })
})

t.test(
  'a token lives while its owner or a renewer renews it in time, up to its maximum lifetime',
  async (t) => {
    const renewed = (now: number, requester = 'User:bob') =>
      at(now).renewDelegationToken({ hmac, requester, renewPeriodMs: 900 }).answer
    t.same(renewed(6_000), { expirationTimestamp: 6_900 })
    t.match(renewed(6_001), { code: 'DELEGATION_TOKEN_EXPIRED' })
    t.match(renewed(6_000, 'User:carol'), { code: 'DELEGATION_TOKEN_OWNER_MISMATCH' })
    const late = {
      ...made.records[0],
      set: { ...made.image.tokens.get(tokenId)!, expirationTimestamp: 14_900 },
    }
    const { when } = given(controller, [...begun, { ...late, type: 'tokens' }], { now: 14_800 })
    t.same(when.renewDelegationToken({ hmac, requester: 'User:alice' }).answer, {
      expirationTimestamp: 15_000,
    })
  },
)

t.test('a token can be expired on request, and is deleted once it has expired', async (t) => {
  const end = { hmac, requester: 'User:alice' }
  t.equal(at(5_500).expireDelegationToken(end).image.tokens.size, 0)
  t.same(at(5_500).expireDelegationToken({ ...end, expiryTimePeriodMs: 7 }).answer, {
    expirationTimestamp: 5_507,
  })
  t.equal(at(6_000).sweepExpiredTokens().image.tokens.size, 1)
  t.equal(at(6_001).sweepExpiredTokens().image.tokens.size, 0)
})

t.test('tokens are visible to their owner, requester and renewers', async (t) => {
  const seen = (requester: string, options = {}): number =>
    describeDelegationTokens(made.image, requester, options).length
  t.equal(seen('User:bob'), 1)
  t.equal(seen('User:carol'), 0)
  t.equal(seen('User:carol', { mayDescribe: () => true }), 1)
  t.equal(seen('User:bob', { owners: ['User:carol'] }), 0)
})

t.test('tokens require a secret and a metadata.version that supports them', async (t) => {
  const request = { requester: 'User:alice' }
  t.match(given(defineController(), begun).when.createDelegationToken(request).answer, {
    code: 'DELEGATION_TOKEN_AUTH_DISABLED',
  })
  t.match(given(controller, []).when.createDelegationToken(request).answer, { code: 'UNSUPPORTED_VERSION' })
  const renewers = ['Group:admins']
  t.match(given(controller, begun).when.createDelegationToken({ ...request, renewers }).answer, {
    code: 'INVALID_PRINCIPAL_TYPE',
  })
})
