/** A controller with an HTTP listener, in a process of its own. */
import { setTimeout as sleep } from 'node:timers/promises'
import { errorCode } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { openNode } from '@quorate/server'
import { readTask, serve } from '@quorate/testkit'
import { beginCluster } from '../metadata/cluster.ts'

/** What the process is started with. */
export interface Task {
  readonly path: string
  readonly partitions: number
}

const { path, partitions } = readTask() as Task
const topics = partitions / 10
const node = await openNode({
  path,
  id: 0,
  clusterId: 'benchmark',
  roles: ['controller'],
  controllers: { 0: await freeAddress() },
  raft: { electionTimeoutMs: 50 },
  sessionTimeoutMs: 86_400_000,
  http: { port: 0 },
})
const { store } = node
await node.ready()

// A tenth of the topics has one replica. With one of ten brokers fenced, each of those has an offline partition.
const [broker] = await beginCluster(store, 10)
for (let first = 0; first < topics; first += 100) {
  const some = Array.from({ length: 100 }, (_, n) => ({
    name: `topic-${first + n}`,
    numPartitions: 10,
    replicationFactor: n % 10 === 0 ? 1 : 3,
  }))
  await store.execute.createTopics({ topics: some })
}
if (store.image.partitions.size !== partitions) throw new Error('some topics were not created')
await store.execute.heartbeat({ ...broker!, wantFence: true }).catch((error: unknown) => {
  // Moving this many leaders can take longer than a command may, and continues regardless.
  if (errorCode(error) !== 'STORE_OUTCOME_UNKNOWN') throw error
})
while (store.image.sweeps.size > 0) await sleep(100)

let commits = 0

async function commitWhile(inFlight: number, continues: () => boolean): Promise<void> {
  const commit = async (): Promise<void> => {
    while (continues()) {
      const configs = [{ name: 'retention.ms', configOperation: 0, value: String(++commits) }]
      const resources = [{ resourceType: 2, resourceName: `topic-${commits % 500}`, configs }]
      await store.execute.incrementalAlterConfigs({ resources })
    }
  }
  await Promise.all(Array.from({ length: inFlight }, commit))
}

const operations = {
  address: async (): Promise<string> => node.httpAddress!,
  /** Commits `count` records. @returns the offset */
  async commit(count: number): Promise<number> {
    const last = commits + count
    await commitWhile(64, () => commits < last)
    return store.offset
  },
  /** @returns commits per second, with 64 in flight */
  async load(seconds: number): Promise<number> {
    const [offset, beganMs] = [store.offset, performance.now()]
    await commitWhile(64, () => performance.now() - beganMs < seconds * 1_000)
    return ((store.offset - offset) * 1_000) / (performance.now() - beganMs)
  },
  async memory(): Promise<number> {
    gc!()
    await sleep(50)
    gc!()
    const { heapUsed, external } = process.memoryUsage()
    return heapUsed + external
  },
}

/** What the parent process can ask for. */
export type Operations = typeof operations

serve(operations)
