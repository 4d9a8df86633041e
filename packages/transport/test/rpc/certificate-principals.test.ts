import t from 'tap'
import { certificatePrincipals } from '../../src/index.ts'

const broker = { subject: 'CN=broker-1,OU=brokers,O=Example', alternativeNames: ['URI:spiffe://example/b1'] }

t.test('without rules the principal is the whole subject', async (t) => {
  t.equal(certificatePrincipals()(broker), 'User:CN=broker-1,OU=brokers,O=Example')
  t.equal(certificatePrincipals()({ subject: '', alternativeNames: [] }), undefined)
})

t.test('the first rule that fits names the principal, by the subject or another name', async (t) => {
  const identify = certificatePrincipals([
    { pattern: /CN=([^,]+),OU=brokers,.*/, name: '$1' },
    { pattern: /URI:spiffe:\/\/example\/(\w+)/, name: 'spiffe-$1' },
  ])
  t.equal(identify(broker), 'User:broker-1')
  t.equal(identify({ ...broker, subject: 'CN=other' }), 'User:spiffe-b1')
})

t.test('a rule must match the whole name: a lookalike of a broker gets no principal', async (t) => {
  const identify = certificatePrincipals([{ pattern: /CN=([^,]+),OU=brokers/g, name: '$1' }])
  for (const subject of ['CN=x,OU=brokers,O=Elsewhere', 'CN=mallory\\,CN=x,OU=brokers2'])
    t.equal(identify({ subject, alternativeNames: [] }), undefined, subject)
  t.equal(identify({ subject: 'CN=x,OU=brokers', alternativeNames: [] }), 'User:x')
})
