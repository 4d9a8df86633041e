import t from 'tap'
import { clientSite } from '../support/client-site.ts'

t.test('a client works with a transport whose connect is not async', async (t) => {
  const { clock, connect, network, open } = clientSite(t)
  await clock.settle(open(1, { voters: [1] }))
  const connection = await clock.settle(network.transport('client').connect('n1'))
  const { client } = connect(['n1'], { transport: { listen() {}, connect: () => connection } })
  t.equal(await clock.settle(client.execute.count({})), 0)
})
