import { createHash, createHmac, pbkdf2Sync } from 'node:crypto'
import { given } from '@quorate/store'
import t from 'tap'
import { describeUserScramCredentials } from '../../src/operations/credentials/describe-user-scram-credentials.ts'
import { ScramMechanism } from '../../src/state/credentials.ts'
import { controller } from '../../src/definition.ts'

const iterations = 4_096
const salt = Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64')
const saltedPassword = pbkdf2Sync('pencil', salt, iterations, 32, 'sha256')
const { sha256, sha512 } = ScramMechanism
const alice = { name: 'alice', mechanism: sha256 as number, iterations, salt, saltedPassword }
const begun = [{ type: 'features', set: { name: 'metadata.version', featureLevel: 27 } }] as const
const set = given(controller, begun).when.alterUserScramCredentials({ upsertions: [alice] })

t.test('a password can be checked with what is kept of it, and does not follow from it', async (t) => {
  const row = set.image.credentials.get(['alice', sha256])!
  // The exchange that RFC 7677 has as its example.
  const message =
    'n=user,r=rOprNGfwEbeRWgbNEkqO,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,' +
    's=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096,c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0'
  const proof = Buffer.from('dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=', 'base64')
  const signature = createHmac('sha256', row.storedKey).update(message).digest()
  const clientKey = proof.map((byte, i) => byte ^ signature[i]!)
  t.same(createHash('sha256').update(clientKey).digest(), Buffer.from(row.storedKey))
  const verifier = createHmac('sha256', row.serverKey).update(message).digest('base64')
  t.equal(verifier, '6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=')
  t.notMatch(Buffer.concat([row.storedKey, row.serverKey]).toString('hex'), saltedPassword.toString('hex'))
})

t.test('a user is changed once in a request, or keeps what it had', async (t) => {
  const { when } = given(controller, [...begun, ...set.records])
  const { answer, image } = when.alterUserScramCredentials({
    deletions: [
      { name: 'alice', mechanism: sha256 },
      { name: 'bob', mechanism: sha256 },
    ],
    upsertions: [alice, { ...alice, name: 'carol', mechanism: sha512 }],
  })
  t.match(answer, [
    { user: 'alice', error: 'DUPLICATE_RESOURCE' },
    { user: 'bob', error: 'RESOURCE_NOT_FOUND' },
    { user: 'carol', error: undefined },
  ])
  t.match(describeUserScramCredentials(image), [
    { user: 'alice', credentials: [{ mechanism: sha256, iterations }] },
    { user: 'carol', credentials: [{ mechanism: sha512, iterations }] },
  ])
  t.match(describeUserScramCredentials(image, ['bob', 'alice', 'alice']), [
    { user: 'bob', error: 'RESOURCE_NOT_FOUND' },
    { user: 'alice', error: 'DUPLICATE_RESOURCE' },
  ])
})

t.test('a credential that is weak or means nothing is refused', async (t) => {
  for (const [part, code] of [
    [{ iterations: 4_095 }, 'UNACCEPTABLE_CREDENTIAL'],
    [{ iterations: 16_385 }, 'UNACCEPTABLE_CREDENTIAL'],
    [{ name: '' }, 'UNACCEPTABLE_CREDENTIAL'],
    [{ saltedPassword: Buffer.alloc(0) }, 'UNACCEPTABLE_CREDENTIAL'],
    [{ salt: Buffer.alloc(2_000) }, 'UNACCEPTABLE_CREDENTIAL'],
    [{ mechanism: 3 }, 'UNSUPPORTED_SASL_MECHANISM'],
  ] as const) {
    const { answer } = given(controller, begun).when.alterUserScramCredentials({
      upsertions: [{ ...alice, ...part }],
    })
    t.match(answer, [{ error: code }])
  }
  t.match(given(controller, []).when.alterUserScramCredentials({ upsertions: [alice] }).answer, [
    { error: 'UNSUPPORTED_VERSION' },
  ])
})
