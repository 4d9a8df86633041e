/** One process of the service. Its store has default options, apart from a transport that resolves the campaign's names. */
import { readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { s3Bucket } from '@quorate/archive-s3'
import { sales } from '@quorate/example-shop/shop'
import { backupStore, openStore, verifyBackup } from '@quorate/store'
import { postgresql } from '@quorate/store-postgresql'
import { readTask, reportFailure, serve } from '@quorate/testkit'
import type { Transport } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { Pool } from 'pg'
import { booksOf, longestDelayMs } from './books.ts'
import { remindAt, serviceOf } from './definition.ts'
import { peers, type ServiceTask } from './task.ts'

const read = (file: string): unknown => JSON.parse(readFileSync(file, 'utf8'))
const { id, version, path, listen, hosts, bucket, database, providers } = readTask() as ServiceTask

const sockets = tcp()
const transport: Transport = {
  ...sockets,
  connect: (name, options) => sockets.connect((read(hosts) as Record<string, string>)[name]!, options),
}
const pool =
  database && new Pool({ ...database, connectionTimeoutMillis: 3_000 }).on('error', () => undefined)
const place =
  pool === undefined
    ? { id, peers, path, listen, transport }
    : { log: postgresql({ pool, name: 'shop' }), indexPath: path }
const store = await openStore(serviceOf(version), {
  ...place,
  history: 'permanent',
  shed: true,
  archive: { bucket: s3Bucket(bucket) },
})
void store.failed.then(reportFailure)

async function callProvider(route: string, signal: AbortSignal | null = null): Promise<void> {
  const response = await fetch(`${providers}/${route}`, { method: 'POST', signal })
  await response.arrayBuffer()
  if (!response.ok) throw new Error(`the provider responded with ${response.status}`)
}

/** These wait for a leader, which a process that starts first does not have. */
async function startReaders() {
  const view = await store.project(sales)
  const orders = { types: ['Ordered'] } as const
  const consumers = [
    await store.consume(
      'payments',
      orders,
      async ({ offset, data }, { execute }) => {
        await delay(offset % 200)
        await execute.settle({ ...data, isPaid: data.cents <= 10_000 })
      },
      { key: ({ data }) => data.product },
    ),
    await store.consume(
      'reminders',
      orders,
      async ({ offset }, { execute }) => {
        // It ignores its signal, as a request without a timeout does.
        if (providers !== undefined) await callProvider(`reminders/${offset}`)
        await execute.remind({ of: offset })
      },
      {
        dueAt: remindAt,
        concurrency: 8,
      },
    ),
    await store.consume(
      'turnover',
      orders,
      (events, { execute }) =>
        execute.addTurnover({ cents: events.reduce((sum, { data }) => sum + data.cents, 0) }),
      { batch: 50 },
    ),
  ]
  if (providers !== undefined)
    consumers.push(
      await store.consume(
        'mails',
        orders,
        ({ data }, { signal }) => callProvider(`mails/${data.order}`, signal),
        { key: ({ data }) => data.order, onFailure: 'park' },
      ),
    )
  for (const { failed } of [view, ...consumers]) void failed.then(reportFailure)
  return { view }
}
let readers: ReturnType<typeof startReaders> | undefined
const running = (): ReturnType<typeof startReaders> =>
  (readers ??= startReaders().catch((error: unknown) => {
    readers = undefined
    throw error
  }))

type Keyed<Name extends 'restock' | 'order' | 'review'> = Parameters<(typeof store.execute)[Name]>[0] & {
  readonly key: string
}

const operations = {
  start: async () => void (await running()),
  restock: ({ key, ...input }: Keyed<'restock'>) => store.execute.restock(input, { idempotencyKey: key }),
  order: ({ key, ...input }: Keyed<'order'>) => store.execute.order(input, { idempotencyKey: key }),
  review: ({ key, ...input }: Keyed<'review'>) => store.execute.review(input, { idempotencyKey: key }),
  saveCart: (cart: { cart: number; revision: number }) =>
    store.execute.saveCart({ ...cart, text: String(cart.revision).padEnd(32_000, '.') }),
  forget: (customer: string) => store.execute.forget({}, { erase: { tags: [`customer:${customer}`] } }),
  purge: () => store.purge(),
  backup: async (file: string) => void (await backupStore(store, file), await verifyBackup(file)),
  join: () => store.members.join(),
  status: () => store.status(),
  consumers: () => store.consumers.list(),
  replay: (name: string) => store.consumers.replay(name),
  longestDelayMs: (except: number) => longestDelayMs(store, except),
  barrier: () => store.barrier(),
  /** Fails unless the consumers handle every event up to `offset` within a second. */
  async hasConsumed(offset: number) {
    const signal = AbortSignal.timeout(1_000)
    for (const name of ['payments', 'reminders', 'turnover'])
      await store.consumers.reached(name, offset, { signal })
    return true
  },
  books: async () => booksOf(store, (await running()).view),
  close: () => store.close(),
}

/** What a process can be asked to do. */
export type Operations = typeof operations

serve(operations)
