import t from 'tap'
import { threeVoters } from '../support/client-site.ts'

t.test('without a live peer, status() and view() name a voter that responds', async (t) => {
  const { clock, connect, stop } = await threeVoters(t)
  const { client } = connect(['n3'])
  await clock.settle(client.execute.count({}))
  await stop(3)
  for (const call of ['status', 'view'] as const) {
    const ask = (address?: string) => clock.settle<object>(client[call](address))
    const message = new RegExp(`n3: .*asks only \`peers\`.* ${call}\\('n1'\\)`)
    await t.rejects(ask(), { code: 'STORE_UNREACHABLE', message })
    t.match(await ask('n1'), { nodeId: 1 })
  }
})
