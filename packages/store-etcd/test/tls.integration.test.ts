import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { pipeline } from 'node:stream'
import { makeAuthority } from '@quorate/testkit/authority'
import { findEtcd, notInstalled, startEtcd } from '@quorate/testkit/etcd'
import t, { type Test } from 'tap'
import { openStore } from '../../store/test/support/patient.ts'
import { etcd } from '../src/index.ts'

const skip = findEtcd() === undefined && notInstalled
const authority = await makeAuthority()

/** Starts a member whose certificate has `names`. It is at `port` of 127.0.0.1, and at `port6` of ::1 if the machine has IPv6. */
async function startMember(t: Test, names: Readonly<Record<'hosts' | 'addresses', readonly string[]>>) {
  const { certificate, key, authorities } = await authority.issue({ name: 'member', ...names })
  const tls = { ca: authorities, cert: certificate, key }
  const servers = await startEtcd(1, undefined, tls)
  t.teardown(() => servers[Symbol.asyncDispose]())
  const port = Number(servers.endpoints[0]!.split(':')[1])
  // A refused handshake resets the connection.
  const relay = createServer((client) =>
    pipeline(client, connect(port, '127.0.0.1'), client, () => undefined),
  )
  t.teardown(() => void relay.close())
  const port6 = await once(relay.listen(0, '::1'), 'listening').then(
    () => (relay.address() as AddressInfo).port,
    (error: Error) => t.comment(`no IPv6: ${error.message}`),
  )
  const open = async (...endpoints: string[]): Promise<void> =>
    (await openStore({}, { log: etcd({ endpoints, name: 'mine', tls }) })).close()
  return { port, port6, open }
}

t.test('TLS reaches etcd at each address and name in its certificate', { skip }, async (t) => {
  const { port, port6, open } = await startMember(t, {
    hosts: ['localhost'],
    addresses: ['127.0.0.1', '::1'],
  })
  for (const endpoint of [
    `127.0.0.1:${port}`,
    `localhost:${port}`,
    `dns:///127.0.0.1:${port}`,
    `ipv4:127.0.0.1:${port},127.0.0.1:${port}`,
    ...(port6 ? [`[::1]:${port6}`, `ipv6:[::1]:${port6}`] : []),
  ])
    await t.resolves(open(endpoint), endpoint)
})

t.test("etcd's certificate for another IP address is refused", { skip }, async (t) => {
  // The second name is the one that the client sends in place of an address.
  const names = { hosts: ['localhost', 'etcd.invalid'], addresses: ['192.0.2.1', '2001:db8::1'] }
  const { port, port6, open } = await startMember(t, names)
  await t.rejects(open(`127.0.0.1:${port}`), /IP: 127\.0\.0\.1 is not in the cert's list/)
  if (port6) await t.rejects(open(`[::1]:${port6}`), /IP: ::1 is not in the cert's list/)
  await t.resolves(open(`127.0.0.1:${port}`, `localhost:${port}`), 'the next member is tried')
})

t.test('after a failover, the certificate must have the address of the next member', { skip }, async (t) => {
  const { port, port6, open } = await startMember(t, { hosts: [], addresses: ['127.0.0.1'] })
  await t.rejects(open(`localhost:${port}`), /altnames/)
  await t.resolves(open(`localhost:${port}`, ...(port6 ? [`[::1]:${port6}`] : []), `127.0.0.1:${port}`))
})
