// Virtual time.
import { once } from 'node:events'
import { connect } from 'node:net'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { freeAddress } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import t, { type Test } from 'tap'
import type { NodeHttpOptions } from '../../src/http/options.ts'
import { openNode } from '../../src/node/open-node.ts'
import { get } from './support.ts'

async function open(test: Test, http: Omit<NodeHttpOptions, 'port'> = {}) {
  const controllers = { 1: await freeAddress() }
  const node = await openNode({
    path: test.testdir(),
    id: 1,
    clusterId: 'c',
    roles: ['controller'],
    controllers,
    http: { ...http, port: 0 },
  })
  test.teardown(() => node.close())
  return node.httpAddress!
}

t.test('idle and half-sent requests do not keep a probe out', async (t) => {
  const address = await open(t)
  let closed = 0
  for (let count = 0; count < 300; count++) {
    const socket = connect(Number(address.split(':')[1]), '127.0.0.1')
    socket
      .on('error', () => undefined)
      .on('close', () => closed++)
      .resume()
    t.teardown(() => socket.destroy())
    await once(socket, 'connect')
    if (count % 2 === 0) socket.write('GET /livez HTTP/1.1\r\n')
  }
  t.equal((await get(`http://${address}/livez`)).status, 200)
  await until(() => closed >= 300 - 255)
})

t.test('without authorities, a publicly trusted certificate identifies no client', async (t) => {
  const authority = await makeAuthority('Public')
  const defaults = getCACertificates('default')
  setDefaultCACertificates([authority.certificate])
  t.teardown(() => setDefaultCACertificates(defaults))
  const [own, stranger] = [
    await authority.issue({ name: 'node' }),
    await authority.issue({ name: 'stranger' }),
  ]
  const withoutAuthorities = { certificate: own.certificate, key: own.key }
  const client = { ca: authority.certificate, cert: stranger.certificate, key: stranger.key }
  await t.test('from the start', async (t) => {
    const address = await open(t, { tls: { credentials: withoutAuthorities } })
    t.equal((await get(`https://${address}/metrics`, client)).status, 401)
  })
  await t.test('after a reload', async (t) => {
    let credentials: typeof withoutAuthorities = own
    const address = await open(t, { tls: { credentials: () => credentials } })
    t.equal((await get(`https://${address}/metrics`, client)).status, 200)
    credentials = withoutAuthorities
    t.not((await get(`https://${address}/metrics`, client)).status, 200)
  })
})

for (const [options, status] of [
  [{}, 0],
  [{ minVersion: 'TLSv1.2' }, 200],
] as const)
  t.test(`a TLS 1.2 client gets the status ${status} with ${JSON.stringify(options)}`, async (t) => {
    const credentials = await (await makeAuthority()).issue({ name: 'node' })
    const address = await open(t, { tls: { credentials, ...options } })
    const client = { ca: credentials.authorities, maxVersion: 'TLSv1.2' } as const
    t.equal((await get(`https://${address}/livez`, client)).status, status)
  })
