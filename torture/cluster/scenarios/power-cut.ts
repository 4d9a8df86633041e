import { until } from '@quorate/testkit'
import { Cluster } from '../cluster.ts'
import type { Node } from '../node.ts'
import { createTopic } from './calling.ts'
import { duration, type Scenario } from './scenario.ts'
import { Stopwatch } from './stopwatch.ts'

/** All processes are killed, and started again. */
export const powerCut: Scenario = {
  name: 'power-cut',
  async run(directory) {
    await using cluster = await Cluster.start({ directory })
    const { nodes, controllers, brokers } = cluster
    await createTopic(cluster.client(), 'orders')
    await Promise.all(nodes.map((node) => node.kill('SIGKILL')))
    const sinceMs = Date.now()
    using watch = new Stopwatch(() => nodes.map(({ program }) => program.pid))
    const started = Promise.all(nodes.map((node) => node.start()))
    // Processes that begin all at once take turns, so that some brokers may be there later than a controller that leads.
    await Promise.race([started, until(() => isElected(controllers, sinceMs) && areThere(brokers, sinceMs))])
    watch.lap()
    await started
    return [duration('brokers come back after a controller is elected', watch.lap(), 2_000)]
  },
}

function isElected(controllers: readonly Node[], sinceMs: number): boolean {
  return controllers.some((node) =>
    node.log(sinceMs).some(({ msg, role }) => msg === 'leadership' && role === 'leader'),
  )
}

function areThere(brokers: readonly Node[], sinceMs: number): boolean {
  return brokers.every((node) => node.log(sinceMs).some(({ msg }) => msg === 'listening'))
}
