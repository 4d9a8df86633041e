import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect, type ConnectionOptions } from 'node:tls'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { openNode } from '@quorate/server'
import { type Authority, makeAuthority } from '@quorate/testkit/authority'
import { tcp, type TlsCredentials } from '@quorate/transport-tcp'
import t, { type Test } from 'tap'

const root = await makeAuthority('Company')
const dayMs = 86_400_000

/** Each returns an address, what to send there, and the text that only an identified client gets. */
const listeners = {
  async 'a transport'(t: Test, credentials: TlsCredentials) {
    const tls = { credentials, requireClientCertificate: false, minVersion: 'TLSv1.2' } as const
    const transport = tcp({ tls, framing: 'size-prefixed', logger: silentLogger })
    const listener = await transport.listen('127.0.0.1:0', async (_, { peer }) =>
      Buffer.from(peer.identity?.subject ?? 'unknown'),
    )
    t.teardown(() => listener.close())
    return [listener.address, '\0\0\0\x01a', 'CN=client'] as const
  },
  async 'the console'(t: Test, credentials: TlsCredentials) {
    const node = await openNode({
      path: t.testdir(),
      id: 1,
      clusterId: 'c',
      roles: ['controller'],
      controllers: { 1: await freeAddress() },
      http: { port: 0, tls: { credentials, minVersion: 'TLSv1.2' } },
      logger: silentLogger,
    })
    t.teardown(() => node.close())
    return [node.httpAddress!, 'GET /metrics HTTP/1.1\r\nhost: localhost\r\n\r\n', '200 OK'] as const
  },
}

/** A client that resumes its latest session. */
async function clientOf(
  [address, request, success]: readonly [string, string, string],
  issuer: Authority,
  { until, ...options }: ConnectionOptions & { until?: Date | undefined } = {},
) {
  const { certificate, key } = await issuer.issue({ name: 'client', ...(until && { until }) })
  const { hostname: host, port } = new URL(`tcp://${address}`)
  const own = {
    host,
    port: Number(port),
    cert: `${certificate}\n${issuer.certificate}`,
    key,
    ca: root.certificate,
  }
  let session: Buffer | undefined
  return async () => {
    const socket = connect({ ...own, ...options, session }).on('session', (next) => (session = next))
    socket.write(request)
    const [response] = await once(socket, 'data')
    const result = { isResumed: socket.isSessionReused(), isIdentified: response.includes(success) }
    socket.destroy()
    return result
  }
}

for (const [name, open] of Object.entries(listeners))
  t.test(`${name} admits the clients of an intermediate, and not those of its sibling`, async (t) => {
    const [nodes, apps] = await Promise.all([root.delegate('nodes', 5), root.delegate('apps', 5)])
    const own = await nodes.issue({ name: 'node', hosts: ['localhost'] })
    const listener = await open(t, { ...own, certificate: `${own.certificate}\n${nodes.certificate}` })
    t.equal((await (await clientOf(listener, nodes))()).isIdentified, true)
    t.equal((await (await clientOf(listener, apps))()).isIdentified, false)
  })

t.jobs = 12
for (const [name, open] of Object.entries(listeners))
  for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const)
    for (const expiring of ['certificate', 'intermediate', 'authority'])
      t.test(
        `${name} resumes no session of ${maxVersion} after the client's ${expiring} has expired`,
        async (t) => {
          const lifeMs = 10_000
          const issuer = await root.delegate('clients', expiring === 'certificate' ? 5 : lifeMs / dayMs)
          const { certificate: authorities } = expiring === 'authority' ? issuer : root
          const listener = await open(t, {
            ...(await root.issue({ name: 'node', hosts: ['localhost'] })),
            authorities,
          })
          const end = new Date(Date.now() + lifeMs)
          const call = await clientOf(listener, issuer, {
            maxVersion,
            until: expiring === 'certificate' ? end : undefined,
          })
          t.same(await call(), { isResumed: false, isIdentified: true })
          t.same(await call(), { isResumed: true, isIdentified: true })
          await sleep(end.getTime() + 1_100 - Date.now())
          t.same(await call(), { isResumed: false, isIdentified: false })
        },
      )
