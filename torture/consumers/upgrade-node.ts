/** One process of a store, which runs the code of the checkout that its task names. */
import { createRequire } from 'node:module'
import { join } from 'node:path'
import type * as Quorate from '@quorate/store'
import type * as Postgresql from '@quorate/store-postgresql'
import { readTask, reportFailure, serve } from '@quorate/testkit'
import { Pool, type PoolConfig } from 'pg'
import type * as Zod from 'zod'

/** What a process runs, and where. */
export interface UpgradeTask {
  readonly root: string
  readonly isNew: boolean
  readonly id: number
  readonly path: string
  readonly peers: Record<number, string>
  /** @default the processes form a quorum */
  readonly database?: PoolConfig | undefined
}

const { root, isNew, id, path, peers, database } = readTask() as UpgradeTask
const load = createRequire(join(root, 'torture', 'package.json'))
const { command, event, openStore } = load('@quorate/store') as typeof Quorate
const { postgresql } = load('@quorate/store-postgresql') as typeof Postgresql
const { z } = load('zod') as typeof Zod

const Placed = event(1, {})
const Handled = event(2, { consumer: z.string(), of: z.int(), isNew: z.boolean() })
const definition = {
  Placed,
  Handled,
  place: command({ Placed }, {}, (tx) => tx.Placed({})),
  handle: command({ Handled }, Handled.fields, (tx, input) => tx.Handled(input)),
}
const place = database
  ? { log: postgresql({ pool: new Pool(database), name: 'mail' }), indexPath: path }
  : { id, peers, path }
const store = await openStore(definition, { ...place, history: 'permanent' })
void store.failed.then(reportFailure)

async function start(name: string, options: object): Promise<Quorate.Consumer> {
  const consumer = await store.consume(
    name,
    { types: ['Placed'] },
    ({ offset }, { execute }) => execute.handle({ consumer: name, of: offset, isNew }),
    { leaseMs: 2_000, ...options },
  )
  void consumer.failed.then(reportFailure)
  return consumer
}
let shared: Quorate.Consumer | undefined
let keyed: Quorate.Consumer | undefined

const operations = {
  /** Starts the consumer that both releases run. */
  start: async () => void (shared ??= await start('shared', {})),
  stop: async () => void (await shared?.close(), (shared = undefined)),
  startKeyed: async () => void (keyed ??= await start('keyed', { key: () => 'all' })),
  stopKeyed: async () => void (await keyed?.close(), (keyed = undefined)),
  pause: () => store.consumers.pause('shared'),
  resume: () => store.consumers.resume('shared'),
  place: () => store.execute.place({}),
  lead: async () =>
    void (store.members.view().leaderId === id || (await store.members.transferLeadership(id))),
  async books() {
    await store.barrier()
    const placed = await Array.fromAsync(store.events({ types: ['Placed'] }), ({ offset }) => offset)
    return {
      placed,
      handled: await Array.fromAsync(store.events({ types: ['Handled'] }), ({ data }) => data),
    }
  },
  close: () => store.close(),
}

/** What a process can be asked to do. */
export type Operations = typeof operations

serve(operations)
