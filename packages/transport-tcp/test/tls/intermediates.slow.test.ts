import { silentLogger } from '@quorate/base'
import { type Authority, makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { tcp, type TlsCredentials } from '../../src/index.ts'

const root = await makeAuthority('Company')
const [nodes, apps, expired] = await Promise.all([
  root.delegate('nodes', 5),
  root.delegate('apps', 5),
  root.delegate('expired', -1),
])
const otherRoot = await makeAuthority('Other')

async function holder(issuer: Authority, trusted: readonly Authority[]): Promise<TlsCredentials> {
  const { certificate, key } = await issuer.issue({ name: 'node' })
  const authorities = trusted.map((each) => each.certificate).join('\n')
  return { certificate: `${certificate}\n${issuer.certificate}`, key, authorities }
}

async function connects(client: TlsCredentials, server: TlsCredentials): Promise<boolean> {
  const transportOf = (credentials: TlsCredentials) => tcp({ tls: { credentials }, logger: silentLogger })
  await using listener = await transportOf(server).listen('127.0.0.1:0', async (frame) => frame)
  try {
    await using connection = await transportOf(client).connect(listener.address)
    await connection.request(new Uint8Array(1))
    return true
  } catch {
    return false
  }
}

for (const [name, trusted, admitted] of [
  [
    'an intermediate admits its own certificates, and not those of its sibling',
    [nodes],
    [true, false, false],
  ],
  ['an expired intermediate admits none', [nodes, expired], [true, false, false]],
  ['a root admits all of its intermediates', [nodes, root], [true, true, false]],
  [
    'an intermediate whose root was removed from a bundle of roots admits none',
    [nodes, otherRoot],
    [false, false, false],
  ],
] as const)
  t.test(name, async (t) => {
    const own = await holder(nodes, trusted)
    for (const side of ['server', 'client']) {
      const results = []
      for (const issuer of [nodes, apps, expired]) {
        const peer = await holder(issuer, [root])
        results.push(await (side === 'server' ? connects(peer, own) : connects(own, peer)))
      }
      t.same(results, admitted, `as a ${side}`)
    }
  })

for (const [usages, admitted] of [
  [['serverAuth'], { server: true, client: false }],
  [['clientAuth'], { server: false, client: true }],
  [['serverAuth', 'clientAuth'], { server: true, client: true }],
  [['codeSigning'], { server: false, client: false }],
] as const)
  t.test(
    `an intermediate for ${usages.join(' and ')} admits the same peers alone as below its root`,
    async (t) => {
      const limited = await root.delegate('limited', 5, undefined, usages)
      const peer = await holder(limited, [root])
      for (const trusted of [root, limited]) {
        const own = await holder(nodes, [trusted])
        t.same({ server: await connects(own, peer), client: await connects(peer, own) }, admitted)
      }
    },
  )
