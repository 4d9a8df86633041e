import t from 'tap'
import type { LoginCredentials, LoginMechanism } from '../../src/index.ts'
import { served } from '../callbacks/pipes.ts'

for (const side of ['server', 'client'])
  t.test(`a client reconnects if the ${side} hangs in the renewal of its login`, async (t) => {
    const logins = { server: 0, client: 0 }
    const step = async (own: keyof typeof logins) => {
      if (++logins[own] === 2 && own === side) await new Promise(() => undefined)
    }
    const message = new Uint8Array(0)
    const mechanism: LoginMechanism = {
      name: 'TOKEN',
      begin: () => () => step('server').then(() => ({ message, principal: 'User:a' })),
    }
    const credentials: LoginCredentials = {
      mechanism: 'TOKEN',
      begin: () => async (response) =>
        response === undefined ? step('client').then(() => message) : undefined,
    }
    const { clock, connect } = await served(t, {
      authentication: { mechanisms: [mechanism], loginLifetimeMs: 60_000 },
    })
    const echo = connect({ credentials, requestTimeoutMs: 5_000 })
    t.equal(await echo('first'), 'first')
    await clock.advance(60_000)
    await t.rejects(echo('hung'), { code: 'RPC_TIMEOUT' })
    await clock.advance(3_000)
    t.equal(await echo('again'), 'again')
  })
