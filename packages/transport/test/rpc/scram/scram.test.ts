import { createHash, createHmac, pbkdf2Sync } from 'node:crypto'
import t from 'tap'
import { scramLogin } from '../../../src/rpc/scram/client.ts'
import { scramCredential, type ScramMechanism } from '../../../src/rpc/scram/keys.ts'
import { scramMechanism } from '../../../src/rpc/scram/server.ts'

/** A login as it goes over the wire, with what is random in it. */
interface Conversation {
  readonly mechanism: ScramMechanism
  readonly salt: string
  readonly clientNonce: string
  readonly serverNonce: string
  readonly messages: readonly string[]
}

const conversations: readonly Conversation[] = [
  {
    // RFC 7677, section 3.
    mechanism: 'SCRAM-SHA-256',
    salt: 'W22ZaJ0SNY7soEsUEjb6gQ==',
    clientNonce: 'rOprNGfwEbeRWgbNEkqO',
    serverNonce: '%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0',
    messages: [
      'n,,n=user,r=rOprNGfwEbeRWgbNEkqO',
      'r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096',
      'c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=',
      'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=',
    ],
  },
  {
    // No RFC has one for SHA-512. This is what Apache Qpid tests with, among others.
    mechanism: 'SCRAM-SHA-512',
    salt: 'Yin2FuHTt/M0kJWb0t9OI32n2VmOGi3m+JfjOvuDF88=',
    clientNonce: 'rOprNGfwEbeRWgbNEkqO',
    serverNonce: '02431b08-2f89-4bad-a4e6-80c0564ec865',
    messages: [
      'n,,n=user,r=rOprNGfwEbeRWgbNEkqO',
      'r=rOprNGfwEbeRWgbNEkqO02431b08-2f89-4bad-a4e6-80c0564ec865,s=Yin2FuHTt/M0kJWb0t9OI32n2VmOGi3m+JfjOvuDF88=,i=4096',
      'c=biws,r=rOprNGfwEbeRWgbNEkqO02431b08-2f89-4bad-a4e6-80c0564ec865,p=Hc5yec3NmCD7t+kFRw4/3yD6/F3SQHc7AVYschRja+Bc3sbdjlA0eH1OjJc0DD4ghn1tnXN5/Wr6qm9xmaHt4A==',
      'v=BQuhnKHqYDwQWS5jAw4sZed+C9KFUALsbrq81bB0mh+bcUUbbMPNNmBIupnS2AmyyDnG5CTBQtkjJ9kyY4kzmw==',
    ],
  },
]

const bytes = (text: string): Uint8Array => Buffer.from(text)
const text = (message: Uint8Array | undefined): string => Buffer.from(message ?? []).toString()

/** A server that knows the user of `conversation`, and says what it says. */
function serverOf({ mechanism, salt, serverNonce }: Conversation) {
  const credential = scramCredential(mechanism, 'pencil', {
    iterations: 4_096,
    salt: Buffer.from(salt, 'base64'),
  })
  return scramMechanism({
    mechanism,
    makeNonce: () => serverNonce,
    credentialOf: async (user) => (user === 'user' ? credential : undefined),
  })
}

for (const conversation of conversations) {
  const { mechanism, clientNonce, messages } = conversation
  const [first = '', challenge = '', proof = '', verifier = ''] = messages

  t.test(`both sides of ${mechanism} match the reference messages`, async (t) => {
    const login = scramLogin({ user: 'user', password: 'pencil', mechanism, makeNonce: () => clientNonce })
    const client = login.begin()
    t.equal(text(await client(undefined)), first)
    t.equal(text(await client(bytes(challenge))), proof)
    t.equal(await client(bytes(verifier)), undefined)

    const server = serverOf(conversation).begin()
    t.equal(text((await server(bytes(first))).message), challenge)
    const { message, principal } = await server(bytes(proof))
    t.equal(text(message), verifier)
    t.equal(principal, 'User:user')
  })

  t.test(`a server of ${mechanism} refuses what was changed, or said before`, async (t) => {
    const other = { ...conversation, serverNonce: 'another' }
    const shorter = proof.replace(conversation.serverNonce, '')
    for (const [why, server, answer] of [
      ['a proof for another challenge', other, proof],
      ['without the nonce of the server', conversation, shorter],
      ['with another header', conversation, proof.replace('c=biws', 'c=eSws')],
      ['with another proof', conversation, proof.replace(/p=./, 'p=A')],
      ['with a proof that is too short', conversation, proof.replace(/p=.*/, 'p=AAAA')],
      ['without a proof', conversation, proof.replace(/,p=.*/, '')],
    ] as const) {
      const next = serverOf(server).begin()
      await next(bytes(first))
      await t.rejects(next(bytes(answer)), { name: 'ScramError' }, why)
    }
  })

  t.test(`a client of ${mechanism} refuses a server that is not the one`, async (t) => {
    const begin = async () => {
      const login = scramLogin({ user: 'user', password: 'pencil', mechanism, makeNonce: () => clientNonce })
      const client = login.begin()
      await client(undefined)
      return client
    }
    for (const [why, answer] of [
      ['whose nonce is another', challenge.replace(clientNonce, 'somebody')],
      ['that adds no nonce of its own', challenge.replace(conversation.serverNonce, '')],
      ['that makes the password cheap to guess', challenge.replace('i=4096', 'i=1')],
      ['that wants work without end', challenge.replace('i=4096', 'i=999999999')],
      ['that demands what is not known', `${challenge},m=more`],
    ] as const) {
      const client = await begin()
      await t.rejects(client(bytes(answer)), { name: 'ScramError' }, why)
    }
    const client = await begin()
    await client(bytes(challenge))
    await t.rejects(client(bytes(verifier.replace(/v=./, 'v=A'))), { name: 'ScramError' }, 'without the key')
  })
}

t.test('a user there is none of is challenged like any other, the same each time', async (t) => {
  const server = serverOf(conversations[0]!)
  const ask = async (user: string): Promise<string> =>
    text((await server.begin()(bytes(`n,,n=${user},r=abc`))).message)
  t.match(await ask('nobody'), /^r=abc.*,s=[\w+/]{43}=,i=\d+$/)
  t.equal(await ask('nobody'), await ask('nobody'))
  t.not(await ask('nobody'), await ask('somebody'))
})

t.test('names may have commas and equals signs, and no user acts for another', async (t) => {
  const [conversation] = conversations as [Conversation]
  const asked: string[] = []
  const server = scramMechanism({
    mechanism: conversation.mechanism,
    credentialOf: (user) => void asked.push(user),
  })
  const client = scramLogin({ user: 'a=b,c', password: '', mechanism: conversation.mechanism }).begin()
  await server.begin()((await client(undefined)) ?? new Uint8Array())
  t.same(asked, ['a=b,c'])
  for (const first of [
    'n,a=root,n=user,r=abc',
    'p=tls-exporter,,n=user,r=abc',
    'n,,n=a=b,r=abc',
    'n,,r=abc',
    '',
  ])
    await t.rejects(server.begin()(bytes(first)), { name: 'ScramError' }, first)
})

t.test('the final message may have extensions before the proof, or repeat the client nonce', async (t) => {
  const [conversation] = conversations as [Conversation]
  const { salt, clientNonce, serverNonce, messages } = conversation
  const salted = pbkdf2Sync('pencil', Buffer.from(salt, 'base64'), 4_096, 32, 'sha256')
  const clientKey = createHmac('sha256', salted).update('Client Key').digest()
  const logIn = async (final: string) => {
    const signature = createHmac('sha256', createHash('sha256').update(clientKey).digest())
      .update(`${messages[0]!.slice(3)},${messages[1]},${final}`)
      .digest()
    const proof = Buffer.from(clientKey.map((byte, index) => byte ^ signature[index]!))
    const next = serverOf(conversation).begin()
    await next(bytes(messages[0]!))
    return (await next(bytes(`${final},p=${proof.toString('base64')}`))).principal
  }
  t.equal(await logIn(`c=biws,r=${clientNonce}${serverNonce},x=1,y=2`), 'User:user')
  t.equal(await logIn(`c=biws,r=${clientNonce}${clientNonce}${serverNonce}`), 'User:user')
  await t.rejects(logIn(`c=biws,r=x${clientNonce}${serverNonce}`), /nonce/)
  await t.rejects(logIn(`c=biws,r=${clientNonce}${serverNonce},m=1`), /mandatory extension/)
})
