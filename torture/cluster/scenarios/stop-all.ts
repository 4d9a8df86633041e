import { Cluster } from '../cluster.ts'
import { createTopic } from './calling.ts'
import { duration, type Scenario } from './scenario.ts'
import { Stopwatch } from './stopwatch.ts'

/** All processes are stopped at once, so that soon no controller is left to move the leaders. */
export const stopAll: Scenario = {
  name: 'stop-all',
  async run(directory) {
    await using cluster = await Cluster.start({ directory })
    const { nodes } = cluster
    await createTopic(cluster.client(), 'orders')
    using watch = new Stopwatch(() => nodes.map(({ program }) => program.pid))
    await Promise.all(nodes.map((node) => node.kill('SIGTERM')))
    return [duration('all are gone after SIGTERM', watch.lap(), 3_000)]
  },
}
