import { errorCode } from '@quorate/base'
import t from 'tap'
import { threeVoters } from '../../support/client-site.ts'

t.test('a closed client rejects its calls, and connects to no other node', async (t) => {
  const { clock, connect } = await threeVoters(t)
  for (const isConnected of [false, true]) {
    const { client, asked, timers } = connect(['n1', 'n2'])
    if (isConnected) await clock.settle(client.execute.count({}))
    const calls = () => [client.read.count({}), client.status(), client.view(), client.members.list()]
    const pending = calls().map((call) => call.catch(errorCode))
    await clock.advance(0)
    await client.close()
    const { length } = asked
    const later = [...calls(), client.members.remove(3)].map((call) => call.catch(errorCode))
    t.same(new Set(await clock.settle(Promise.all([...pending, ...later]))), new Set(['STORE_CLOSED']))
    t.same([asked.slice(length), timers.size], [[], 0])
  }
})

t.test('a closed client keeps no timer of a retry', async (t) => {
  const { clock, connect, network } = await threeVoters(t)
  const { client, timers } = connect(['n1'])
  await clock.settle(client.execute.count({}))
  network.kill('n1')
  const call = client.execute.count({}).catch(errorCode)
  await clock.advance(5)
  await client.close()
  await clock.advance(0)
  t.equal(timers.size, 0)
  t.match(await call, /^STORE_(CLOSED|OUTCOME_UNKNOWN)$/)
})

t.test('a subscription that backs off ends with its client', async (t) => {
  const { clock, connect, stop } = await threeVoters(t)
  await stop(1)
  const { client, timers } = connect(['n1'])
  const events = Array.fromAsync(client.subscribe())
  await clock.advance(5_000)
  await client.close()
  await clock.advance(0)
  t.equal(timers.size, 0)
  t.same(await clock.settle(events), [])
})
