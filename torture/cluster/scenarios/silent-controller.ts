import { Cluster } from '../cluster.ts'
import { createTopic } from './calling.ts'
import { duration, type Measurement, type Scenario } from './scenario.ts'
import { Stopwatch } from './stopwatch.ts'

/** The active controller is paused, and a client still calls it. */
export const silentController: Scenario = {
  name: 'silent-controller',
  async run(directory) {
    await using cluster = await Cluster.start({ directory })
    // Longer than it may take, so that a late answer is measured too.
    const client = cluster.client(30_000)
    await createTopic(client, 'before')
    const measured: Measurement[] = []
    for (const when of ['before', 'while'] as const) {
      const active = await cluster.active(client)
      const others = cluster.controllers.filter((node) => node !== active)
      using watch = new Stopwatch(() => others.map(({ program }) => program.pid))
      const early = when === 'before' ? createTopic(client, `called ${when}`.replace(' ', '-')) : undefined
      await active.kill('SIGSTOP')
      await (early ?? createTopic(client, 'called-while'))
      const fetchTimeoutMs = 2_000
      measured.push(
        duration(
          `a call has its outcome that was made ${when} its controller is silent`,
          watch.lap(),
          1.5 * fetchTimeoutMs + 1_000,
        ),
      )
      await active.kill('SIGCONT')
    }
    return measured
  },
}
