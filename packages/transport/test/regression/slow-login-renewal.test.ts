import { sleep } from '@quorate/base'
import t from 'tap'
import type { LoginCredentials, LoginMechanism } from '../../src/index.ts'
import { served } from '../callbacks/pipes.ts'

t.test('a client keeps its connection if a renewal takes no longer than a first login may', async (t) => {
  const message = new Uint8Array(0)
  const mechanism: LoginMechanism = {
    name: 'TOKEN',
    begin: () => async () => ({ message, principal: 'User:a' }),
  }
  const { clock, connect } = await served(t, {
    authentication: { mechanisms: [mechanism], loginLifetimeMs: 60_000 },
  })
  let logins = 0
  const credentials: LoginCredentials = {
    mechanism: 'TOKEN',
    begin: () => async (response) => {
      if (response !== undefined) return undefined
      if (++logins > 1) await sleep(clock, 4_500)
      return message
    },
  }
  const echo = connect({ credentials, requestTimeoutMs: 1_000 })
  t.equal(await echo('first'), 'first')
  await clock.advance(60_000)
  await t.rejects(echo('early'), { code: 'RPC_TIMEOUT' })
  await clock.advance(4_000)
  t.equal(await echo('again'), 'again')
  t.equal(logins, 2)
})
