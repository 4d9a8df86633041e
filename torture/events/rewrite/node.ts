/** A node of either release, with or without a new tag. */
import { createHash } from 'node:crypto'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import type { StoreMetrics } from '@quorate/store'
import type * as Internal from '@quorate/store/internal'
import { readTask, reportFailure, serve } from '@quorate/testkit'
import type * as Zod from 'zod'
import { load, type Task } from '../task.ts'

const { root, place, hasNewTag } = readTask() as Task
const { api, optionsOf } = load(root)
const require = createRequire(join(root, 'torture', 'package.json'))
const { z } = require('zod') as typeof Zod
type Data = { readonly id: number }
const tags = hasNewTag
  ? ({ id }: Data) => [`account:${id % 10_000}`, `customer:${id % 1_000}`]
  : ({ id }: Data) => [`account:${id % 10_000}`]
const Paid = api.event(1, { id: z.int() }, { tags })
const pay = api.command({ Paid }, { id: z.int(), count: z.int() }, (tx, { id, count }, at) => {
  for (let index = 0; index < count; index++) tx.Paid({ id: id + index })
  return at.offset
})
const definition = { Paid, pay }
const gauges = new Map<string, number>()
const metrics: StoreMetrics = { set: (name, value) => gauges.set(name, value), add() {}, record() {} }
const store = await api.openStore(definition, { ...optionsOf(place), history: 'permanent', metrics })
void store.failed.then(reportFailure).then(() => process.exit(1))

const operations = {
  /** Runs a command of `count` events for each id, under a key. @returns their results */
  pay: ({ ids, count }: { ids: readonly number[]; count: number }) =>
    Promise.all(
      ids.map((id) => store.execute.pay({ id, count }, { idempotencyKey: `${id}`, metadata: { id } })),
    ),
  /** A write without a key, which does not wait for the index. */
  payPlainly: (id: number) => store.execute.pay({ id, count: 1 }),
  /** The number of matching events, and a hash of their offsets, times, data and metadata. */
  async digest(query: { tags?: readonly string[]; until: number }) {
    await store.barrier()
    const hash = createHash('sha256')
    let count = 0
    for await (const { offset, timeMs, data, metadata } of store.events(query)) {
      hash.update(JSON.stringify([offset, timeMs, data, metadata]))
      count += 1
    }
    return { count, hash: hash.digest('hex') }
  },
  /** `generation` names the index that serves, once that stores tags and is the newest. Only for this release. */
  async status() {
    const { nodeOf } = require('@quorate/store/internal') as typeof Internal
    const { indexer } = nodeOf(store, 'status').eventHistory
    return {
      generation: indexer?.isNewest && indexer.index?.storesTags ? indexer.index.generation : undefined,
      remaining: gauges.get('store_rewrite_remaining') ?? 0,
      isLeader: store.members.view().leaderId === (place as { readonly id?: number }).id,
    }
  },
  barrier: () => store.barrier(),
  close: () => store.close(),
}

/** What such a node can be asked to do. */
export type Operations = typeof operations

serve(operations)
