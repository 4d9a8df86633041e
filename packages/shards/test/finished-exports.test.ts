// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { systemClock, systemRandom } from '@quorate/base'
import { rpcClient } from '@quorate/transport'
import t from 'tap'
import { exportApi } from '../src/protocol/client-apis.ts'
import { Cluster, shard } from './support/cluster.ts'

t.test('a server retains the last piece of few exports, and of none whose client has ended it', async (t) => {
  const cluster = await Cluster.open(t)
  await cluster.write(1, 'old')
  const transport = cluster.network.transport('client')
  await using raw = rpcClient({ clock: systemClock, random: systemRandom, transport, address: 'server-11:1' })
  // A repeated step gets the retained piece, or else a new snapshot.
  const isRetained = async (stream: string) => {
    const request = { ...shard, topicId: cluster.partition.topicId, stream, index: 0, maxBytes: 10_000 }
    return !Buffer.from((await raw.request(exportApi, request)).bytes).includes('new')
  }
  await isRetained('first')
  await cluster.write(1, 'new')
  for (let count = 0; count < 50; count++) await Array.fromAsync(cluster.client.export(shard))
  t.equal(await isRetained('first'), true)
  for (let count = 0; count < 50; count++) await isRetained(`stream ${count}`)
  await sleep(10)
  t.equal(await isRetained('first'), false)
})
