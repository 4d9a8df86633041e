// TOPIC_COUNTS=3000,30000 runs the full measurement.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import { controller } from '@quorate/controller'
import t from 'tap'
import { run, start } from '../cli/quorate.ts'
import { listItem, measured } from './measured.ts'
import { connectStore } from '../../../store/test/support/patient.ts'

const counts = (process.env['TOPIC_COUNTS'] ?? '3000').split(',').map(Number)
const ids = [1, 2, 3]

for (const count of counts) {
  t.test(`${count} topics are applied to three controllers without a leader change`, async (t) => {
    const directory = t.testdir()
    const ports = await Promise.all(ids.map(() => freePort()))
    const peers = ports.map((port) => `127.0.0.1:${port}`)
    const nodes = await Promise.all(
      ids.map(async (nodeId, index) => {
        const config = join(directory, `${nodeId}.yaml`)
        const settings = {
          nodeId,
          roles: ['controller'],
          clusterId: 'scale',
          dataDirectory: `data-${nodeId}`,
          listener: { host: '127.0.0.1', port: ports[index] },
          controllers: peers.map((address, at) => ({ id: at + 1, address })),
          // The brokers below send one heartbeat. The Raft timeouts are the defaults.
          sessionTimeoutMs: 3_600_000,
        }
        writeFileSync(config, JSON.stringify(settings))
        await run(['format', '--config', config])
        const node = start(['start', '--config', config])
        t.teardown(() => node.kill())
        return node
      }),
    )
    await Promise.all(nodes.map((node) => node.printed('"msg":"ready"')))
    await using client = connectStore(controller, { peers })
    const known = (await client.execute.describeFeatures()).map(({ name }) => ({
      name,
      minSupportedVersion: 0,
      maxSupportedVersion: 100,
    }))
    for (const brokerId of [11, 12, 13]) {
      const broker = { brokerId, clusterId: 'scale', incarnationId: `${brokerId}`, logDirs: [`${brokerId}`] }
      const { brokerEpoch } = await client.execute.registerBroker({
        ...broker,
        listeners: [],
        features: known,
      })
      await client.execute.heartbeat({ brokerId, brokerEpoch, currentMetadataOffset: 1_000_000 })
    }
    const file = join(directory, 'topics.yaml')
    writeFileSync(
      file,
      `kind: List\nitems:\n${Array.from({ length: count }, (_, i) => listItem(i, 3)).join('')}`,
    )

    const { term } = await client.view()
    const apply = ['topics', 'apply', file, '--bootstrap', peers.join()]
    const { code, stderr, progress, seconds, peakMegabytes } = await measured(apply)
    t.equal(code, 0, stderr)
    t.comment(
      `${count} topics: ${seconds} s, peak RSS ${peakMegabytes} MB, ${progress.length} progress reports`,
    )
    for (const phase of ['validating', 'creating']) {
      t.ok(progress.includes(`${phase}: 200 of ${count} topics`), phase)
      t.ok(progress.includes(`${phase}: ${count} of ${count} topics`), phase)
    }
    t.match(await client.execute.describeCluster(), { topics: count, partitions: count * 3 })
    for (const address of peers) t.equal((await client.view(address)).term, term, 'the epoch is unchanged')
  })
}
