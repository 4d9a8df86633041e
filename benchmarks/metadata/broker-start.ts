import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { openStore } from '@quorate/store'
import { terminate } from '@quorate/testkit'
import { frameByteLength, type Transport } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { freeAddresses } from '../quorum/go-peer.ts'
import { median, type Row } from '../table.ts'
import { beginCluster, commandTimeoutMs, controller, createTopics } from './cluster.ts'
import { atMost } from './image.ts'
import { formatNode, startNode } from './node-process.ts'

const brokerId = 30

/** One broker of thirty, as the program, starts again with a million partitions on its disk and a hundred topics that it missed. */
export async function* brokerStartRows(runs: number): AsyncIterable<Row> {
  // On the disk that the repository is on: the system's temporary directory may be memory.
  const directory = await mkdtemp(join(import.meta.dirname, '..', 'node_modules', '.metadata-'))
  const [address = ''] = await freeAddresses(1)
  let sentBytes = 0
  const store = await openStore(controller, {
    path: join(directory, 'controller'),
    id: 0,
    peers: { 0: address },
    clusterId: 'benchmark',
    commandTimeoutMs,
    transport: counting(tcp(), (bytes) => (sentBytes += bytes)),
  })
  await beginCluster(store, brokerId - 1)
  const config = await formatNode(directory, {
    nodeId: brokerId,
    roles: ['broker'],
    listener: { host: '127.0.0.1', port: 0 },
    controllers: [{ id: 0, address }],
  })
  let broker = await startNode(config)
  try {
    await createTopics(store, 100_000)
    const [currentMs, servesMs, fetched]: [number[], number[], number[]] = [[], [], []]
    for (let run = 0; run < runs; run += 1) {
      await terminate(broker, 'SIGTERM')
      await store.execute.createTopics({
        topics: Array.from({ length: 100 }, (_, i) => ({ name: `missed-${run}-${i}` })),
      })
      sentBytes = 0
      const [startMs, before] = [performance.now(), store.image.brokers.get(brokerId)?.brokerEpoch]
      const starting = startNode(config)
      // It registers, as fenced, when it has read all that is committed.
      for await (const { image } of store.changes())
        if (image.brokers.get(brokerId)?.brokerEpoch !== before) break
      currentMs.push(performance.now() - startMs)
      fetched.push(sentBytes)
      broker = await starting
      servesMs.push(performance.now() - startMs)
    }
    const row = 'a broker starts with 1,000,000 partitions'
    const current = { value: median(currentMs) / 1_000, unit: 's' }
    yield { row: `${row}: fenced and current`, ...current, ...atMost(3) }
    yield { row: `${row}: fetched by then`, value: median(fetched) / 1_000, unit: 'kB', ...atMost(1_000) }
    yield {
      row: `${row}: serves`,
      value: median(servesMs) / 1_000,
      unit: 's',
      peer: 'current',
      peerValue: current.value,
    }
  } finally {
    await terminate(broker, 'SIGKILL')
    await store.close()
    await rm(directory, { recursive: true })
  }
}

/** Tells of the size of each answer that its listeners give. */
function counting(transport: Transport, onSent: (bytes: number) => void): Transport {
  return {
    connect: (address, options) => transport.connect(address, options),
    listen: (address, handler) =>
      transport.listen(address, async (frame, context) => {
        const answer = await handler(frame, context)
        onSent(frameByteLength(answer))
        return answer
      }),
  }
}
