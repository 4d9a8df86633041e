import t from 'tap'
import type { Host } from '../../src/cluster/application.ts'
import { Cluster } from '../../src/cluster/cluster.ts'
import { noFaults } from '../no-faults.ts'

t.test('a process whose Raft node refuses to open is not current', async (t) => {
  const hosts: Host[] = []
  const cluster = new Cluster({
    ...noFaults,
    tuning: { fetchTimeoutMs: -1 },
    application: (options) => {
      const application = noFaults.application(options)
      const start: typeof application.start = (host) => {
        hosts.push(host)
        t.throws(() => application.start(host))
        return undefined as never
      }
      return { ...application, start }
    },
  })
  await cluster.nodes[0]!.start()
  t.same(
    hosts.map(({ isCurrent }) => isCurrent),
    [false],
  )
})
