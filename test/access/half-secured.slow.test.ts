// Virtual time.
import { readdirSync } from 'node:fs'
import { freeAddress } from '@quorate/base/testing'
import { moveStore, openStore, restoreStore } from '@quorate/store'
import { makeAuthority } from '@quorate/testkit/authority'
import { scramLogin, scramMechanism } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import t from 'tap'

const credentials = await (await makeAuthority()).issue({ name: 'node' })
const tls = { credentials }
const mutual = tcp({ tls })
const encrypted = tcp({ tls: { credentials, requireClientCertificate: false } })
const passwords = {
  mechanisms: [scramMechanism({ mechanism: 'SCRAM-SHA-256', credentialOf: () => undefined })],
}
const certificates = { identify: () => 'Node:any' }
const authorization = { isAllowed: () => true, commandNeeds: () => [] }
const both = { ...passwords, ...authorization }
const member = { id: 1, peers: { 1: await freeAddress() } }
const optionsOf = (path: string, node: object, listeners: readonly object[]) => ({
  path,
  ...node,
  clientListeners: listeners.map((each) => Object.assign({ listen: '127.0.0.1:0' }, each)),
})

const isOpen = { code: 'STORE_LISTENER_OPEN', message: /127\.0\.0\.1:\d/ }
const isUnknown = { name: 'TypeError', message: /Unrecognized key/ }
const isMisplaced = { name: 'TypeError', message: /has no effect there/ }
const secured = { transport: encrypted, authentication: passwords }
const cases: Record<string, [node: object, listeners: object[], refusal?: { message: RegExp }]> = {
  'a listener without the passwords': [{ ...member, ...secured }, [{}], isOpen],
  'the same under an authorization': [{ ...member, ...secured, authorization }, [{}], isOpen],
  'a listener with optional certificates': [
    { ...member, transport: encrypted, authentication: certificates },
    [{}],
    isOpen,
  ],
  'a second listener of a single node': [{}, [secured, {}], isOpen],
  "the nodes' own listener": [member, [secured], isOpen],
  'tls in a listener': [{}, [{ tls }], isUnknown],
  'authorization in a listener': [{}, [{ ...secured, authorization }], isUnknown],
  'mechanisms in a listener': [{}, [passwords], isUnknown],
  'nodeOf in authentication': [
    { ...member, authentication: { ...passwords, nodeOf: () => 1 } },
    [],
    isMisplaced,
  ],
  'rowNeeds in authentication': [
    { ...member, authentication: { ...passwords, rowNeeds: () => [] } },
    [],
    isMisplaced,
  ],
  'identify in authorization': [
    { ...member, authorization: { ...authorization, ...certificates } },
    [],
    isMisplaced,
  ],
  'a login in authentication': [
    {},
    [{ authentication: { ...passwords, credentials: scramLogin({ user: 'a', password: 'b' }) } }],
    isMisplaced,
  ],
  'tls in the authentication of a listener that inherits other TLS': [
    { ...member, ...secured },
    [{ authentication: { ...passwords, tls } }],
    isMisplaced,
  ],
  'users beside the mechanisms': [{}, [{ authentication: { ...passwords, credentials: new Map() } }]],
  'no security': [member, [{}]],
  'only encryption': [{ ...member, transport: encrypted }, [{}]],
  'mutual TLS without passwords': [{ ...member, transport: mutual, authentication: certificates }, [{}]],
  'certificates at one listener, and passwords at another': [{ ...member, transport: mutual }, [{}, secured]],
  'a listener that is open on purpose': [{ ...member, ...secured }, [{ transport: encrypted }]],
  'nodes on a private network': [{ ...member, transport: tcp() }, [secured]],
  'an observer that does not listen': [{ peers: member.peers }, [secured]],
  'one object in both places': [
    { ...member, transport: encrypted, authentication: both, authorization: both },
    [secured],
  ],
  'a class with a field of such a name': [
    {},
    [
      {
        authentication: new (class {
          transport = {}
          mechanisms = passwords.mechanisms
        })(),
      },
    ],
  ],
}
for (const [name, [node, listeners, refusal]] of Object.entries(cases))
  t.test(`${name}: ${refusal ? 'refused' : 'accepted'}`, async (t) => {
    const path = t.testdir()
    const closed = openStore({}, optionsOf(path, node, listeners)).then((store) => store.close())
    if (refusal === undefined) return void (await t.resolves(closed))
    await t.rejects(closed, refusal)
    t.same(readdirSync(path), [])
  })

t.test('the way to declare an open listener keeps its TLS', async (t) => {
  const options = optionsOf(t.testdir(), { ...member, ...secured }, [{}])
  await t.rejects(openStore({}, options), { message: /on purpose, repeat the node's `transport`/ })
})

t.test('the target of a restore or a move is checked too', async (t) => {
  const root = t.testdir()
  const target = optionsOf(`${root}/target`, {}, [secured, {}])
  await using source = await openStore({}, { path: `${root}/source` })
  await t.rejects(moveStore(source, target), isOpen)
  await t.rejects(restoreStore({}, `${root}/backup`, target), isOpen)
})
