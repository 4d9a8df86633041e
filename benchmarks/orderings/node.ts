/** One process of a store. Its task says where its log is. */
import { openStore, type StoreOptions } from '@quorate/store'
import { readTask, serve } from '@quorate/testkit'
import { type EngineAddress, openEngine } from '../../torture/store/engines.ts'
import { closedLoop } from '../quorum/closed-loop.ts'
import type { Load } from '../quorum/protocol.ts'
import { definition } from '../store/definition.ts'

const place = readTask() as
  | (StoreOptions & { readonly path: string })
  | { readonly engine: EngineAddress; readonly listen?: string }
const options =
  'engine' in place
    ? { log: openEngine(place.engine, place.listen === undefined ? {} : { listen: place.listen }) }
    : place
const store = await openStore(definition, options)

let key = 0
const operations = {
  /** @returns commands a second */
  async load(load: Load): Promise<number> {
    const value = 'v'.repeat(load.valueBytes)
    const result = await closedLoop(load, () => store.execute.set({ key: key++ % 1_000, value }))
    return result.commitsPerSecond
  },
  close: () => store.close(),
}

/** What the benchmark can ask for. */
export type Operations = typeof operations

// The first command finds who decides.
await store.execute.set({ key: 0, value: '' })
serve(operations)
