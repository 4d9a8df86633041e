// Virtual time.
import { writeFileSync } from 'node:fs'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import { tcp, tlsFiles } from '@quorate/transport-tcp'
import t from 'tap'
import { openStore } from '../../../src/index.ts'
import { certificateTroubles } from '../../../src/node/status/certificates.ts'
import { people } from '../../support/people.ts'

const dayMs = 86_400_000
const inDays = (days: number): Date => new Date(Date.now() + days * dayMs)
const authority = await makeAuthority()

t.test('a certificate is a problem near its end, and so is its authority', async (t) => {
  for (const [from, end, today, code] of [
    [-1, 1, 0, undefined],
    [-9, 1, 0, 'STORE_CERTIFICATE_EXPIRING'],
    [-9, -1, 0, 'STORE_CERTIFICATE_EXPIRED'],
    [-1_000, 40, 0, undefined],
    [-1, 400, 11, 'STORE_CERTIFICATE_EXPIRED'],
  ] as const) {
    const credentials = await authority.issue({ name: 'node', from: inDays(from), until: inDays(end) })
    const [trouble] = certificateTroubles([tcp(), tcp({ tls: { credentials } })], 1, inDays(today).getTime())
    t.equal(trouble?.code, code, `from day ${from} to day ${end}, on day ${today}`)
  }
})

t.test('in a bundle, the authority that has signed the certificate counts', async (t) => {
  const successor = await makeAuthority('Test authority', 1_000)
  const authorities = authority.certificate + '\n' + successor.certificate
  for (const [signer, code] of [
    [authority, 'STORE_CERTIFICATE_EXPIRED'],
    [successor, undefined],
  ] as const) {
    const credentials = { ...(await signer.issue({ name: 'node', until: inDays(400) })), authorities }
    t.equal(certificateTroubles([tcp({ tls: { credentials } })], 1, inDays(11).getTime())[0]?.code, code)
  }
})

t.test("the watch does not call a program's own function", async (t) => {
  const issued = await authority.issue({ name: 'node' })
  const credentials = t.captureFn(() => issued)
  const transport = tcp({ tls: { credentials } })
  const { length } = credentials.calls
  t.ok(transport.certificateValidity!()!.untilMs > Date.now())
  t.equal(credentials.calls.length, length)
})

t.test('a node lists its expired certificate until the files are renewed', async (t) => {
  const path = t.testdir()
  const files = { certificate: `${path}/tls.crt`, key: `${path}/tls.key`, authorities: `${path}/ca.crt` }
  const issue = async (end: Date) => {
    const issued = await authority.issue({ name: 'node', from: inDays(-2), until: end })
    for (const name of ['certificate', 'key', 'authorities'] as const)
      writeFileSync(files[name], issued[name])
  }
  await issue(inDays(-1))
  const clientListeners = [
    { listen: await freeAddress(), transport: tcp({ tls: { credentials: tlsFiles(files) } }) },
  ]
  await using store = await openStore(people, {
    path: `${path}/store`,
    clientListeners,
    logger: silentLogger,
  })
  const codes = async () => (await store.status()).problems.map(({ code }) => code).join()
  await t.resolves(until(async () => (await codes()) === 'STORE_CERTIFICATE_EXPIRED', { timeoutMs: 10_000 }))
  await issue(inDays(5))
  await t.resolves(until(async () => (await codes()) === '', { timeoutMs: 20_000 }))
})
