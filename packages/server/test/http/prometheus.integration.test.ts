import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { closers } from '@quorate/base/internal'
import { freeAddress } from '@quorate/base/testing'
import { memoryPartitionStorage } from '@quorate/broker'
import { encodeBatch } from '@quorate/kafka-protocol'
import { eventually } from '@quorate/testkit'
import t from 'tap'
import { type Node, openNode } from '../../src/node/open-node.ts'
import { deployed, get, skipWithout } from './support.ts'

const skip = skipWithout('prometheus') || skipWithout('promtool')

interface Dashboard {
  readonly panels: readonly { readonly targets: readonly { readonly expr: string }[] }[]
}

interface Series {
  readonly metric: Readonly<Record<string, string>>
}

t.test(
  'Prometheus scrapes a cluster, fills the dashboard, and alerts on a killed broker',
  { skip },
  async (t) => {
    const rules = deployed('prometheus/alerts.yaml')
    t.match(execFileSync('promtool', ['check', 'rules', rules], { encoding: 'utf8' }), /SUCCESS/)

    const root = t.testdir()
    const parts = closers()
    await using _ = { [Symbol.asyncDispose]: () => parts.closeAll() }
    const controllers = { 1: await freeAddress() }
    const listeners = [{ name: 'CLIENT', host: '127.0.0.1', port: 0 }]
    const nodes: Node[] = []
    for (const id of [1, 2, 3]) {
      const node = await openNode({
        path: join(root, `node-${id}`),
        id,
        clusterId: 'shop',
        controllers,
        ...(id === 1
          ? { roles: ['controller'] }
          : {
              roles: ['broker'],
              listen: '127.0.0.1:0',
              kafka: { listeners, storage: parts.add(memoryPartitionStorage()) },
            }),
        http: { port: 0 },
        sessionTimeoutMs: 3_000,
        heartbeatIntervalMs: 200,
      })
      parts.add({ close: () => node.close({ controlled: false }) })
      nodes.push(node)
      await node.ready()
    }
    await nodes[0]!.store.execute.createTopics({ topics: [{ name: 'orders', numPartitions: 4 }] })

    // Only the waiting periods, and the age of a hanging transaction, differ from the shipped rules.
    const ruleText = readFileSync(rules, 'utf8')
    writeFileSync(
      join(root, 'alerts.yaml'),
      ruleText.replaceAll(/for: \w+/g, 'for: 0s').replace('20 * 60 * 1000', '500'),
    )
    const config = {
      global: { scrape_interval: '1s', evaluation_interval: '1s' },
      rule_files: ['alerts.yaml'],
      scrape_configs: [
        { job_name: 'quorate', static_configs: [{ targets: nodes.map((node) => node.httpAddress) }] },
      ],
    }
    writeFileSync(join(root, 'prometheus.yml'), JSON.stringify(config))
    const address = await freeAddress()
    const flags = [
      '--config.file=prometheus.yml',
      '--storage.tsdb.path=tsdb',
      `--web.listen-address=${address}`,
    ]
    const prometheus = spawn('prometheus', flags, { cwd: root, stdio: 'ignore' })
    const exited = once(prometheus, 'exit')
    parts.add({
      close: async () => {
        prometheus.kill('SIGKILL')
        await exited
      },
    })
    const query = async (expr: string): Promise<Series[]> => {
      const { status, body } = await get(`http://${address}/api/v1/query?query=${encodeURIComponent(expr)}`)
      if (status === 400) throw new Error(body)
      return status === 200 ? (JSON.parse(body) as { data: { result: Series[] } }).data.result : []
    }
    const firing = async () =>
      (await query('ALERTS{alertstate="firing"}')).map(({ metric }) => metric['alertname'])

    await eventually('all nodes are scraped', async () => (await query('quorate_ready == 1')).length === 3)
    const { panels } = JSON.parse(readFileSync(deployed('grafana/dashboard.json'), 'utf8')) as Dashboard
    for (const { expr } of panels.flatMap(({ targets }) => targets)) {
      const filled = expr.replaceAll('$job', 'quorate').replaceAll('$__rate_interval', '1m')
      await t.resolves(
        eventually(`${filled} has a series`, async () => (await query(filled)).length > 0),
        expr,
      )
    }
    for (const [selector] of ruleText.matchAll(/\w+{job="quorate"}/g))
      t.not((await query(selector)).length, 0, selector)
    await eventually('no alert fires', async () => (await firing()).length === 0)

    const broker = nodes[1]!.broker!
    const { topicId, partitionId } = [...broker.partitions].find(({ role }) => role === 'leader')!
    const producer = { producerId: 7, producerEpoch: 0 }
    const verified = broker.replicas!.verificationFor({ topicId, partitionId, ...producer })
    const transaction = { token: verified.error ? undefined : verified.token, version: 1 } as const
    const batch = encodeBatch([{ value: null }], { ...producer, baseSequence: 0, isTransactional: true })
    await broker.replicas!.append({ topicId, partitionId, batch, acks: -1, transaction })
    await nodes[2]!.close({ controlled: false })
    const expected = [
      'QuorateBrokerFenced',
      'QuorateHangingTransaction',
      'QuorateNodeDown',
      'QuorateUnderMinIsrPartitions',
      'QuorateUnderReplicatedPartitions',
    ]
    // The nodes report the broker's absence as a problem only after a while.
    const specific = async () => (await firing()).filter((name) => name !== 'QuorateNodeProblem')
    await eventually('five alerts fire', async () => (await specific()).length >= expected.length)
    t.same(new Set(await specific()), new Set(expected))
  },
)
