import { join } from 'node:path'
import { Program, until } from '@quorate/testkit'
import { Cluster } from '../cluster.ts'
import { createTopic } from './calling.ts'
import type { ManyBrokers } from './many-brokers.ts'
import { duration, type Scenario } from './scenario.ts'
import { Stopwatch } from './stopwatch.ts'

/** A broker ends in order while 29 others, in one process, have to learn that it leads nothing any more. */
export const oneOfThirty: Scenario = {
  name: 'one-of-thirty',
  async run(directory) {
    await using cluster = await Cluster.start({ directory, brokers: 1 })
    const { controllers, brokers, clusterId } = cluster
    const others: ManyBrokers = {
      directory: join(directory, 'others'),
      clusterId,
      ids: Array.from({ length: 29 }, (_, index) => 12 + index),
      controllers: Object.fromEntries(controllers.map(({ id, address }) => [id, address])),
    }
    const program = new Program({
      file: join(import.meta.dirname, 'many-brokers.ts'),
      args: [JSON.stringify(others)],
      directory: others.directory,
    })
    try {
      await program.start()
      const client = cluster.client()
      await createTopic(client, 'orders', 90)
      const broker = brokers[0]!
      const leads = async (): Promise<number | undefined> => {
        const { brokers: all } = await client.execute.describeCluster({})
        return all.find(({ brokerId }) => brokerId === broker.id)?.leads
      }
      await until(async () => ((await leads()) ?? 0) > 0)
      using watch = new Stopwatch(() =>
        [program, broker.program, ...controllers.map((node) => node.program)].map(({ pid }) => pid),
      )
      await broker.kill('SIGTERM')
      return [duration('one broker of 30 is gone after SIGTERM', watch.lap(), 500)]
    } finally {
      await program.kill('SIGKILL')
    }
  },
}
