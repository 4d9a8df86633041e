import { silentLogger, sleep } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { RpcError } from '@quorate/transport'
import t from 'tap'
import { LostPeers } from '../../src/api/client/lost-peers.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { threeVoters } from '../support/client-site.ts'

t.test('reads rarely return to a peer that keeps timing out', async (t) => {
  const { clock, connect, network } = await threeVoters(t)
  const inner = network.transport('client')
  const link = { isSlow: true, served: 0 }
  const transport = {
    listen: inner.listen.bind(inner),
    async connect(address: string, options: Any) {
      const connection = await inner.connect(address, options)
      const request = connection.request.bind(connection)
      connection.request = async (frame, given) => {
        const isRead = address === 'n2' && Buffer.concat([frame].flat()).includes('echo')
        if (isRead && !link.isSlow) link.served += 1
        if (isRead && link.isSlow) await sleep(clock, 5_000, given?.signal as AbortSignal)
        return request(frame, given)
      }
      return connection
    },
  }
  const { client } = connect(['n2'], { transport })
  await clock.settle(client.execute.count({}))
  const slowReads = async (count: number): Promise<number> => {
    let slow = 0
    for (let read = 0; read < count; read++, await clock.advance(1_000)) {
      const beganMs = clock.now()
      await clock.settle(client.read.echo({ bytes: 1 }))
      slow += Number(clock.now() - beganMs > 1_000)
    }
    return slow
  }
  t.equal(await slowReads(12), 2)
  link.isSlow = false
  t.equal(await slowReads(25), 0)
  t.ok(link.served > 0, 'they do return')
})

t.test('the timeouts of a peer count only until it has served for ten minutes', async (t) => {
  const clock = manualClock()
  const node = { storeId: 'own', restoredAt: 0, ready: true, isObserver: false, offset: 0 }
  const lost = new LostPeers({
    peers: ['peer'],
    connections: { ask: async () => Buffer.from(JSON.stringify(node)) },
    storeId: () => 'own',
    readOffset: () => 0,
    clock,
    logger: silentLogger,
  })
  const secondsAway: number[] = []
  for (const servedMinutes of [0, 11, 11, 9, 0, 0, 0, 0, 0, 0, 11]) {
    await clock.advance(servedMinutes * 60_000)
    lost.add('peer', new RpcError('RPC_TIMEOUT', 'no response'))
    const lostMs = clock.now()
    while (lost.preferredTo('voter') === undefined) await clock.advance(1_000)
    secondsAway.push((clock.now() - lostMs) / 1_000)
  }
  t.same(secondsAway, [1, 1, 1, 31, 61, 121, 241, 481, 601, 601, 1])
})
