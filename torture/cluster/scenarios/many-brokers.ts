/** Many brokers in one process. It takes their settings as JSON, and reports once all are unfenced. */
import { join } from 'node:path'
import { openNode } from '@quorate/server'

/** Which brokers, and of what cluster. */
export interface ManyBrokers {
  readonly directory: string
  readonly clusterId: string
  readonly ids: readonly number[]
  readonly controllers: Readonly<Record<number, string>>
}

const { directory, ids, ...cluster } = JSON.parse(process.argv[2] ?? '') as ManyBrokers
const nodes = await Promise.all(
  ids.map((id) =>
    openNode({
      ...cluster,
      id,
      path: join(directory, `data-${id}`),
      roles: ['broker'],
      listen: '127.0.0.1:0',
    }),
  ),
)
await Promise.all(nodes.map((node) => node.ready()))
process.once('disconnect', () => process.exit(0))
process.send?.('serving')
