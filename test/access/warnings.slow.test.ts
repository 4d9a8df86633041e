// Virtual time.
// Own process: it changes the environment.
import { writeFileSync } from 'node:fs'
import { Agent, get } from 'node:https'
import type { TLSSocket } from 'node:tls'
import { silentLogger, sleep, systemClock } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { type Monitor, openMonitor } from '@quorate/monitor'
import { connectStore, openStore } from '@quorate/store'
import { makeAuthority } from '@quorate/testkit/authority'
import { scramMechanism } from '@quorate/transport'
import { tcp, type TlsCredentials, tlsFiles } from '@quorate/transport-tcp'
import t, { type Test } from 'tap'
import { captureWarnings } from '../../packages/store/test/support/warnings.ts'
import type { Any } from '../../packages/store/src/schema/definition/any.ts'

// Virtual time would pass while `tcp()` loads this module.
await import('../../packages/transport-tcp/src/secret/derive.ts')

const [ofNodes, ofClients] = await Promise.all([makeAuthority('Nodes'), makeAuthority('Clients')])
const credentials = await ofNodes.issue({ name: 'node' })
const tls = { credentials }
const mutual = tcp({ tls })
const encrypted = tcp({ tls: { credentials, requireClientCertificate: false } })
const passwords = {
  mechanisms: [scramMechanism({ mechanism: 'SCRAM-SHA-256', credentialOf: () => undefined })],
}
const certificates = { identify: () => 'Node:any' }
const listen = '127.0.0.1:0'
const member = { id: 1, peers: { 1: await freeAddress() } }
const echo = async (frame: Uint8Array) => frame

function codesOf(t: Test): () => unknown[] {
  const warnings = captureWarnings(t)
  return () => warnings.flatMap(({ code }) => code ?? [])
}
const open = (t: Test, options: object, ...listeners: object[]) =>
  openStore(
    {},
    {
      path: t.testdir(),
      ...options,
      clientListeners: listeners.map((each) => Object.assign({ listen }, each)),
    },
  )

const secured = { transport: encrypted, authentication: passwords }

t.test('an unusable renewal is a warning without a logger, and a usable one is none', async (t) => {
  const codes = codesOf(t)
  const directory = t.testdir({ ...credentials })
  const files = {
    certificate: `${directory}/certificate`,
    key: `${directory}/key`,
    authorities: `${directory}/authorities`,
  }
  await using listener = await tcp({ tls: { credentials: tlsFiles(files) } }).listen(listen, echo)
  const renew = async ({ certificate, key }: typeof credentials) => {
    writeFileSync(files.certificate, certificate)
    writeFileSync(files.key, key)
    await sleep(systemClock, 1_100)
    await (await mutual.connect(listener.address)).close()
  }
  const renewed = await ofNodes.issue({ name: 'renewed' })
  await renew(renewed)
  await t.rejects(tcp().connect(listener.address))
  t.same(codes(), [])
  await renew({ ...credentials, key: renewed.key })
  t.same(codes(), ['TRANSPORT_RENEWAL_FAILED'])
})

t.test('a store without a logger warns of a client that still lacks the secret', async (t) => {
  const codes = codesOf(t)
  process.env['QUORATE_SECRET'] = `${'a1'.repeat(32)},none`
  await using _ = await open(t, member).finally(() => delete process.env['QUORATE_SECRET'])
  await using client = connectStore({}, { peers: member.peers })
  await client.view()
  t.same(codes(), ['TRANSPORT_PEER_WITHOUT_SECRET'])
})

for (const limit of ['maxConnections', 'maxConnectionsPerAddress'])
  t.test(`a listener warns when it closes connections at ${limit}`, async (t) => {
    const codes = codesOf(t)
    await using listener = await tcp({ [limit]: 1 }).listen(listen, echo)
    await using _ = await tcp().connect(listener.address)
    t.same(codes(), [])
    for (let count = 0; count < 2; count++) await t.rejects(tcp().connect(listener.address))
    t.same(codes(), ['TRANSPORT_LISTENER_FULL'])
  })

const trustsBoth = {
  credentials: { ...credentials, authorities: `${ofNodes.certificate}\n${ofClients.certificate}` },
}
/** It resumes sessions where it can. */
const agent = new Agent({ ca: ofNodes.certificate })
let wasResumed = false
const statusOf = ({ address }: Monitor, { certificate: cert, key }: TlsCredentials) =>
  new Promise((resolve, reject) => {
    get(`https://${address}/api/tables`, { agent, cert, key }, (response) => {
      wasResumed = (response.socket as TLSSocket).isSessionReused()
      resolve(response.resume().statusCode)
    }).on('error', reject)
  })

t.test(
  "the console applies identify only to certificates of its listener's current authorities",
  async (t) => {
    const codes = codesOf(t)
    const [ann, eve] = await Promise.all([ofClients.issue({ name: 'ann' }), ofClients.issue({ name: 'eve' })])
    const below = async (root: typeof ofNodes, name: string) => {
      const issued = await (await root.delegate(name, 5)).issue({ name: 'scraper' })
      return {
        ...issued,
        certificate: `${issued.certificate}\n${issued.authorities}\n${ofNodes.certificate}`,
      }
    }
    const scraper = await below(ofNodes, 'Intermediate')
    let current = { ...credentials, authorities: ofClients.certificate }
    await using monitor = await openMonitor({ port: 0, tls: trustsBoth })
    await using store = await open(
      t,
      { ...member, transport: mutual, authentication: certificates, monitor },
      {
        transport: tcp({ tls: { credentials: () => current } }),
        authentication: {
          identify: ({ subject = '' }) => (subject.includes('ann') ? 'User:ann' : undefined),
        },
      },
    )
    await store.barrier()
    const upper = await ofNodes.delegate('Upper', 5)
    const deep = await (await upper.delegate('Lower', 5)).issue({ name: 'scraper' })
    const unordered = {
      ...deep,
      certificate: [deep.certificate, upper.certificate, deep.authorities].join('\n'),
    }
    for (const admitted of [ann, credentials, unordered, scraper, scraper])
      t.equal(await statusOf(monitor, admitted), 200)
    t.ok(wasResumed, 'a scraper resumes its session')
    for (const refused of [
      eve,
      eve,
      {},
      {},
      await below(ofClients, 'Intermediate'),
      await below(ofClients, 'Nodes'),
    ])
      t.equal(await statusOf(monitor, refused).catch(() => 401), 401)
    current = credentials
    t.equal(await statusOf(monitor, ann), 401)
    t.same(codes(), [])
  },
)

t.test('the console takes only a string from identify', async (t) => {
  let result: unknown
  await using monitor = await openMonitor({ port: 0, tls })
  await using _ = await open(
    t,
    { monitor, logger: silentLogger },
    { transport: mutual, authentication: { identify: () => result } },
  )
  for (result of [null, false, Promise.resolve('User:ann')])
    t.equal(await statusOf(monitor, credentials), 401)
})

const { authorities: _, ...own } = credentials
const ofMonitors: Record<string, [tls: Any, listeners: object[], status: number, ...codes: string[]]> = {
  'another transport and a client listener': [tls, [secured], 200, 'STORE_MONITOR_UNCHECKED'],
  'another transport alone': [tls, [], 200],
  'no authorities': [{ credentials: own }, [secured], 401],
}
for (const [name, [given, listeners, ...expected]] of Object.entries(ofMonitors))
  t.test(`a monitor with ${name}`, async (t) => {
    const codes = codesOf(t)
    await using monitor = await openMonitor({ port: 0, tls: given })
    await using _ = await open(t, { ...member, authentication: certificates, monitor }, ...listeners)
    t.same([await statusOf(monitor, credentials), ...codes()], expected)
  })
