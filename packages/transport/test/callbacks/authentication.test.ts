import t from 'tap'
import { fail, record, reject } from '../../../base/test/support/recorder.ts'
import { plainMechanism, RpcError, scramCredential, scramLogin, scramMechanism } from '../../src/index.ts'
import { identity, served } from './pipes.ts'

const loginFailed = { code: 'RPC_LOGIN_FAILED' }
const message = Uint8Array.of(1)
const reply = Uint8Array.of(2)
const accept = async () => ({ message: reply, principal: 'User:alice' })
const greet = async (received?: Uint8Array) => (received === undefined ? message : undefined)
const serverOf = (begin: unknown) => ({ authentication: { mechanisms: [{ name: 'OWN', begin }] } })
const clientOf = (begin: unknown) => ({ credentials: { mechanism: 'OWN', begin } })

const mechanism = 'SCRAM-SHA-256'
const credential = {
  mechanism,
  ...(await scramCredential(mechanism, 'secret', { iterations: 4_096 })),
} as const
const alice = { user: 'alice', password: 'secret', mechanism } as const

t.test('identify gets the certificate once for each connection', async (t) => {
  const identify = record(() => 'User:alice')
  const { connect } = await served(t, { authentication: { identify } })
  const request = connect()
  await request('a')
  await request('b')
  await connect()('c')
  t.strictSame(identify.calls, [[identity], [identity]])
})

t.test('an exception from identify fails the request', async (t) => {
  const { connect } = await served(t, { authentication: { identify: fail } })
  await t.rejects(connect()('a'))
})

t.test('both sides call begin once for each login, and its result with each message', async (t) => {
  const serverStep = record(accept)
  const clientStep = record(greet)
  const serverBegin = record(() => serverStep)
  const clientBegin = record(() => clientStep)
  const request = (await served(t, serverOf(serverBegin))).connect(clientOf(clientBegin))
  await Promise.all([request('a'), request('b')])
  t.strictSame(serverBegin.calls, [[{ remoteAddress: 'client' }]])
  t.strictSame(clientBegin.calls, [[]])
  t.strictSame(
    serverStep.calls.map((args) => args.map((bytes) => [...bytes])),
    [[[1]]],
  )
  t.strictSame(
    clientStep.calls.map((args) => args.map((bytes) => bytes && [...bytes])),
    [[undefined], [[2]]],
  )
})

t.test('a step that rejects fails the login, and a retriable RpcError reaches the client', async (t) => {
  const busy = () => Promise.reject(new RpcError('RPC_OVERLOADED', 'busy', {}, { retriable: true }))
  for (const [serverStep, clientStep, error] of [
    [reject, greet, loginFailed],
    [accept, reject, loginFailed],
    [busy, greet, { code: 'RPC_OVERLOADED' }],
  ] as const) {
    const { connect } = await served(
      t,
      serverOf(() => serverStep),
    )
    await t.rejects(connect(clientOf(() => clientStep))('a'), error)
  }
})

t.test('an exception from begin fails the request', async (t) => {
  const broken = await served(t, serverOf(fail))
  await t.rejects(broken.connect(clientOf(() => greet))('a'))
  const working = await served(
    t,
    serverOf(() => accept),
  )
  await t.rejects(working.connect(clientOf(fail))('a'))
})

t.test('SCRAM calls credentialOf and both makeNonce once for each login', async (t) => {
  const credentialOf = record(async () => credential)
  const serverNonce = record(() => 'server')
  const clientNonce = record(() => 'client')
  const server = scramMechanism({ mechanism, credentialOf, makeNonce: serverNonce }).begin()
  const client = scramLogin({ ...alice, makeNonce: clientNonce }).begin()
  const challenge = await server((await client(undefined))!)
  t.equal((await server((await client(challenge.message))!)).principal, 'User:alice')
  t.strictSame([credentialOf.calls, serverNonce.calls, clientNonce.calls], [[['alice']], [[]], [[]]])
})

t.test('PLAIN calls credentialOf once for each login', async (t) => {
  const credentialOf = record(async () => credential)
  const step = await plainMechanism({ credentialOf }).begin()(Buffer.from('\0alice\0secret'))
  t.equal(step.principal, 'User:alice')
  t.strictSame(credentialOf.calls, [['alice']])
})

t.test('an exception or a rejection from credentialOf fails the login', async (t) => {
  const plain = { mechanism: 'PLAIN', begin: () => async () => Buffer.from('\0alice\0secret') }
  for (const credentialOf of [fail, reject]) {
    const mechanisms = [scramMechanism({ mechanism, credentialOf }), plainMechanism({ credentialOf })]
    const { connect } = await served(t, { authentication: { mechanisms } })
    for (const credentials of [scramLogin(alice), plain])
      await t.rejects(connect({ credentials })('a'), loginFailed)
  }
})
