import { setTimeout as delay } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import { Cluster } from '../cluster.ts'
import { duration, type Scenario } from './scenario.ts'
import { Stopwatch } from './stopwatch.ts'

const times = { sessionTimeoutMs: 3_000, heartbeatIntervalMs: 500 }

/** A broker dies, and another controller takes over every second. */
export const deadBroker: Scenario = {
  name: 'dead-broker',
  async run(directory) {
    await using cluster = await Cluster.start({ directory, times })
    const client = cluster.client()
    const [dead] = cluster.brokers
    await client.read.describeCluster({})
    await dead!.kill('SIGKILL')
    using watch = new Stopwatch(() => cluster.controllers.map(({ program }) => program.pid))
    const isOver = new AbortController()
    const failOver = async (): Promise<void> => {
      while (!isOver.signal.aborted) {
        await client.members.transferLeadership().catch(() => undefined)
        await delay(1_000)
      }
    }
    const overs = failOver()
    await until(async () => {
      const { brokers } = await client.read.describeCluster({})
      return brokers.find(({ brokerId }) => brokerId === dead!.id)?.fenced === true
    })
    const lap = watch.lap()
    isOver.abort()
    await overs
    return [duration('a dead broker counts', lap, 2 * times.sessionTimeoutMs)]
  },
}
