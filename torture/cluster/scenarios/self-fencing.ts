import { until } from '@quorate/testkit'
import { Cluster } from '../cluster.ts'
import type { Node } from '../node.ts'
import { duration, type Measurement, type Scenario } from './scenario.ts'
import { Stopwatch } from './stopwatch.ts'

const times = { sessionTimeoutMs: 3_000, heartbeatIntervalMs: 500 }

/** A broker that hears no controller, or is not heard, stops serving. */
export const selfFencing: Scenario = {
  name: 'self-fencing',
  async run(directory) {
    await using cluster = await Cluster.start({ directory, hasLinks: true, times })
    const { network, controllers, brokers } = cluster
    const others = controllers.map(({ id }) => id)
    const measured: Measurement[] = []
    for (const [index, way] of (['is not heard', 'hears nobody', 'is cut off'] as const).entries()) {
      const broker = brokers[index % brokers.length]!
      const sinceMs = Date.now()
      using watch = new Stopwatch(() => [broker.program.pid])
      const heals = [
        way === 'hears nobody' ? [] : [network.cut([broker.id], others)],
        way === 'is not heard' ? [] : [network.cut(others, [broker.id])],
      ].flat()
      await until(() => hasBecome(broker, 'fenced', sinceMs))
      measured.push(duration(`a broker ${way} and serves on`, watch.lap(), times.sessionTimeoutMs + 1_000))
      for (const heal of heals) heal()
      await until(() => hasBecome(broker, 'running', sinceMs))
    }
    return measured
  },
}

function hasBecome(broker: Node, state: string, sinceMs: number): boolean {
  return broker.log(sinceMs).some(({ msg, to }) => msg === 'broker state changed' && to === state)
}
