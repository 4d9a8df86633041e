import t from 'tap'
import { served } from '../callbacks/pipes.ts'

const fail = () => {
  throw new Error('a bug')
}
const accepting = { name: 'X', begin: () => async () => ({ message: new Uint8Array(), principal: 'User:a' }) }
const greet = async (answer?: Uint8Array) => (answer === undefined ? Uint8Array.of(1) : undefined)

t.test('a certificate authenticates only if identify returns a string', async (t) => {
  for (const identify of [async () => undefined, async () => 'User:a', () => null, () => false]) {
    const { connect } = await served(t, { authentication: { identify } })
    await t.rejects(connect()('a'), { code: 'RPC_NOT_AUTHENTICATED' })
  }
})

t.test('credentials can be an instance of a class', async (t) => {
  class Credentials {
    mechanism = 'X'
    #step = greet
    begin() {
      return this.#step
    }
  }
  const { connect } = await served(t, { authentication: { mechanisms: [accepting] } })
  await t.resolves(connect({ credentials: new Credentials() })('a'))
})

t.test('a step that throws fails the login like one that rejects', async (t) => {
  const mechanisms = [accepting, { name: 'Y', begin: () => fail }]
  const { connect } = await served(t, { authentication: { mechanisms } })
  const failed = { code: 'RPC_LOGIN_FAILED' }
  await t.rejects(connect({ credentials: { mechanism: 'X', begin: () => fail } })('a'), failed)
  await t.rejects(connect({ credentials: { mechanism: 'Y', begin: () => greet } })('a'), failed)
})
