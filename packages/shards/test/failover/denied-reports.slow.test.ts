// Virtual time.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import { openStore } from '@quorate/store'
import { until } from '@quorate/testkit'
import t from 'tap'
import { Cluster, metadata, sessionTimeoutMs } from '../support/cluster.ts'

const { reportUnreachable: _, ...known } = metadata
const need = { operation: 'clusterAction', resourceType: 'cluster', resourceName: 'kafka-cluster' }
const authorization = {
  commandNeeds: () => [need],
  isAllowed: ({ api }: { api: string }) => api !== 'reportUnreachable',
}

const onlyKnown = ({ command }: { command: string }) =>
  command in known ? [need] : assert.fail('unknown command')

for (const [name, more] of [
  ['denies', { authorization }],
  ['has no rule for', { authorization: { ...authorization, commandNeeds: onlyKnown } }],
] as const)
  t.test(
    `if the controller ${name} the command, the session applies, and each server tries and warns once`,
    async (t) => {
      t.testdir()
      const cluster = new Cluster(t, { server: { watchesPeers: true } })
      t.teardown(() => cluster.close())
      const options = {
        id: 1,
        peers: { 1: 'controller:1' },
        path: `${cluster.root}/controller`,
        logger: silentLogger,
      }
      const transport = cluster.network.transport('controller')
      cluster.controller = await openStore(metadata, { ...options, transport, ...more })
      await cluster.controller.execute.beginCluster({ clusterId: 'shop' })
      await cluster.start(11, 12, 13)
      await sleep(100)
      let reports = 0
      cluster.network.inspect({
        label: ({ to, frame }) =>
          void (to === 'controller' && Buffer.from(frame).includes('reportUnreachable') && reports++),
      })
      const startMs = performance.now()
      await cluster.kill(11)
      await until(() => cluster.controller.image.brokers.get(11)!.fenced)
      t.ok(performance.now() - startMs > sessionTimeoutMs / 2)
      t.same(
        [reports, cluster.warnings.map(({ code }) => code)],
        [2, Array(2).fill('SHARD_PEER_WATCH_REFUSED')],
      )
    },
  )
