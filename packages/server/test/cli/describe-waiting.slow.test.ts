import t from 'tap'
import type { ConnectedCluster } from '../../src/admin/controllers.ts'
import { describeCommand } from '../../src/cli/commands/describe.ts'
import type { Terminal } from '../../src/cli/terminal.ts'
import { TestCluster } from '../../../controller/test/plane/cluster.ts'

t.test('describe partitions names the awaited brokers, and each remedy once', async (t) => {
  const cluster = new TestCluster({ haveStorage: true })
  cluster.create('orders', [
    [1, 2],
    [2, 1],
    [3, 1],
  ])
  for (const id of [1, 2]) cluster.beat(id, { wantFence: true })
  const client = {
    read: { describePartitions: async (input: object) => cluster.run('describePartitions', input) },
    view: () => Promise.reject(Object.assign(new Error('denied'), { code: 'STORE_NOT_AUTHORIZED' })),
  } as unknown as ConnectedCluster
  const lines: string[] = []
  const terminal = { print: (line: string) => void lines.push(line), signal: AbortSignal.any([]) } as Terminal
  await describeCommand({ what: 'partitions', names: [], json: false }, client, terminal)
  t.match(lines[1], /^orders +0 +none .* 2 \(awaited\)$/)
  t.same(lines.slice(4), [
    '',
    'orders-0 and 1 more: waiting for broker 2, which has every committed record; start it, or run quorate brokers unregister 2 to give up the records that no other broker has',
  ])
})
