import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { command, event, openStore, type StoreOptions } from '@quorate/store'
import { z } from 'zod'
import { ownCpu, type Subject, tagsOf } from './workload.ts'

const text = z.string()
const address = z.object({ street: text, city: text, postcode: text })
const amounts = { quantity: z.int().positive(), cents: z.int().positive(), currency: text }
const fields = { order: text, customer: text, product: text, ...amounts, description: text, address }
const LineAdded = event(1, fields, { tags: tagsOf })

export const definition = {
  LineAdded,
  addLine: command({ LineAdded }, fields, (tx, input) => tx.LineAdded(input)),
}

export function openOrders(options: StoreOptions) {
  return openStore(definition, { history: 'permanent', commandTimeoutMs: 120_000, ...options })
}

type Orders = Awaited<ReturnType<typeof openOrders>>

export async function onOneNode(path: string): Promise<Subject> {
  let store = await openOrders({ path })
  return {
    ...callsOf(() => store),
    cpu: ownCpu,
    async rebuild() {
      await store.close()
      await rm(join(path, 'event-index'), { recursive: true })
      store = await openOrders({ path })
      await Array.fromAsync(store.events({ backwards: true, limit: 1 }))
    },
    close: () => store.close(),
  }
}

export function callsOf(store: () => Orders): Pick<Subject, 'append' | 'read'> {
  return {
    append: ({ line, after, key, metadata }) =>
      store().execute.addLine(line, {
        unchanged: { tags: [`order:${line.order}`], after },
        idempotencyKey: key,
        metadata,
      }),
    async read(tag, onEvent) {
      for await (const { offset, data } of store().events(tag === undefined ? {} : { tags: [tag] }))
        onEvent(offset, data)
    },
  }
}
