import { X509Certificate } from 'node:crypto'
import { rootCertificates } from 'node:tls'
import { systemClock } from '@quorate/base'
import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { tcp, type TlsCredentials } from '../../src/index.ts'

const dayMs = 86_400_000
const authority = await makeAuthority()
const isValid = (credentials: TlsCredentials): boolean =>
  tcp({ tls: { credentials, requireClientCertificate: false } }).certificateValidity!()!.untilMs > Date.now()

t.test('a function is called again before its certificate is reported as near its end', async (t) => {
  let nowMs = Date.now()
  let current = await authority.issue({ name: 'node' })
  const credentials = t.captureFn(() => current)
  const transport = tcp({ tls: { credentials }, clock: { ...systemClock, wallTime: () => nowMs } })
  const { length } = credentials.calls
  current = await authority.issue({ name: 'node', until: new Date(nowMs + 5 * dayMs) })
  nowMs += 0.7 * dayMs
  for (const _ of [1, 2]) t.ok(transport.certificateValidity!()!.untilMs > nowMs + 4 * dayMs)
  t.equal(credentials.calls.length, length + 1)
})

t.test('a chain counts up to the first certificate that a trusted authority has issued', async (t) => {
  const expired = await makeAuthority('Earlier authority', -1)
  const other = await makeAuthority('Other authority')
  const issued = await authority.issue({ name: 'node' })
  const certificate = `${issued.certificate}\n${expired.certificate}`
  t.ok(isValid({ ...issued, certificate }))
  t.notOk(isValid({ ...issued, certificate, authorities: other.certificate }))
  const root = rootCertificates.find(
    (each) => Date.parse(new X509Certificate(each).validTo) > Date.now() + dayMs,
  )
  const publicChain = [issued.certificate, root, expired.certificate].join('\n')
  t.ok(isValid({ key: issued.key, certificate: publicChain }), 'by default, those that Node.js trusts')
})

t.test('a root counts although the bundle also has the intermediate', async (t) => {
  const intermediate = await authority.delegate('Intermediate', 300)
  const issued = await intermediate.issue({ name: 'node', until: new Date(Date.now() + 90 * dayMs) })
  const authorities = `${intermediate.certificate}\n${authority.certificate}`
  const rootEndMs = Date.parse(new X509Certificate(authority.certificate).validTo)
  for (const certificate of [issued.certificate, `${issued.certificate}\n${authorities}`]) {
    const transport = tcp({ tls: { credentials: { key: issued.key, certificate, authorities } } })
    t.equal(transport.certificateValidity!()!.untilMs, rootEndMs)
  }
})

t.test('an expired intermediate in the chain counts although the bundle has its renewal', async (t) => {
  const expired = await authority.delegate('Intermediate', -1)
  const renewed = await authority.delegate('Intermediate', 5, expired.keyPair)
  const { key, certificate } = await renewed.issue({ name: 'node' })
  const authorities = `${authority.certificate}\n${renewed.certificate}`
  t.notOk(isValid({ key, authorities, certificate: `${certificate}\n${expired.certificate}` }))
  t.ok(isValid({ key, authorities, certificate: `${certificate}\n${renewed.certificate}` }))
})

t.test('a cross-certificate from an expired root does not hide a valid path', async (t) => {
  const expired = await makeAuthority('Earlier authority', -1)
  const cross = await expired.delegate('Test authority', 100, authority.keyPair)
  const authorities = [authority, cross, expired].map((each) => each.certificate).join('\n')
  t.ok(isValid({ ...(await authority.issue({ name: 'node' })), authorities }))
})

t.test('an expired cross-certificate counts only while the bundle has its unexpired root', async (t) => {
  const { key, certificate } = await authority.issue({ name: 'node' })
  for (const days of [10, -1]) {
    const earlier = await makeAuthority('Earlier authority', days)
    const cross = await earlier.delegate('Test authority', -2, authority.keyPair)
    const chain = { key, certificate: `${certificate}\n${cross.certificate}` }
    t.ok(isValid({ ...chain, authorities: authority.certificate }))
    t.equal(isValid({ ...chain, authorities: `${authority.certificate}\n${earlier.certificate}` }), days < 0)
  }
})

t.test('a cross-certificate stops counting when its root expires', async (t) => {
  let nowMs = Date.now()
  const { key, certificate } = await authority.issue({ name: 'node', until: new Date(nowMs + 5 * dayMs) })
  const earlier = await makeAuthority('Earlier authority', 1)
  const cross = await earlier.delegate('Test authority', 1, authority.keyPair)
  const authorities = `${authority.certificate}\n${earlier.certificate}`
  const credentials = { key, authorities, certificate: `${certificate}\n${cross.certificate}` }
  const transport = tcp({ tls: { credentials }, clock: { ...systemClock, wallTime: () => nowMs } })
  t.ok(transport.certificateValidity!()!.untilMs < nowMs + 2 * dayMs)
  nowMs += 2 * dayMs
  t.ok(transport.certificateValidity!()!.untilMs > nowMs)
})
