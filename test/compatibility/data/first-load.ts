import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { backupStore, openStore, type StoreOptions } from '@quorate/store'
import { memoryNetwork } from '../../../packages/transport-memory/src/index.ts'
import type { Fixture } from './fixture.ts'
import { observed, onDay } from './observed.ts'
import { shop } from './shop.ts'

const peers = { 1: 'node-1:1', 2: 'node-2:1' }

function votersIn(path: string) {
  const network = memoryNetwork()
  return (id: number, options: Pick<StoreOptions, 'logger'> = { logger: silentLogger }) => {
    const transport = network.transport(`node-${id}`)
    return openStore(shop, { path: join(path, `${id}`), id, peers, transport, ...onDay(0), ...options })
  }
}

/** Two voters that began empty, and have recorded that they have caught up. */
export const firstLoad: Fixture = {
  async write(path) {
    const open = votersIn(path)
    await using first = await open(1)
    await using second = await open(2)
    await first.execute.register({ user: 'ann', email: 'ann@example.com' })
    // This waits until the permanent history is on. A backup of an earlier snapshot would warn.
    await Array.fromAsync(first.events({}))
    for (const store of [first, second]) {
      await store.barrier()
      await store.snapshot()
    }
  },
  async read(path) {
    const open = votersIn(path)
    {
      // A node that cannot read its record warns, and refuses this backup until it has reached a leader.
      using seen = observed('STORE_NO_LEADER')
      await using alone = await open(1, seen.options)
      await backupStore(alone, join(path, 'stale.backup'), { allowStale: true })
    }
    await using first = await open(1)
    await using _ = await open(2)
    await first.execute.register({ user: 'bob', email: 'bob@example.com' })
    return [...first.image.profiles]
  },
}
