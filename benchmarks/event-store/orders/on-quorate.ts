import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { command, event, openStore, type StoreOptions } from '@quorate/store'
import { ask, nextMessage, startChild, terminate } from '@quorate/testkit'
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

/** Each node has a process of its own. The callers are on a follower. */
export async function onThreeNodes(path: string): Promise<Subject> {
  const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
  const optionsOf = (id: number) => ({ id, peers, path: join(path, `${id}`) })
  const others = [2, 3].map((id) =>
    startChild(join(import.meta.dirname, 'node.ts'), [JSON.stringify(optionsOf(id))], process.execArgv),
  )
  const [store] = await Promise.all([openOrders(optionsOf(1)), ...others.map((child) => nextMessage(child))])
  await store.barrier()
  if (store.members.view().leaderId === 1) await store.members.transferLeadership(2)
  return {
    ...callsOf(() => store),
    cpu: async () =>
      ((await Promise.all(others.map((child) => ask(child)))) as number[]).reduce(
        (sum, cpu) => sum + cpu,
        ownCpu(),
      ),
    async close() {
      await store.close()
      await Promise.all(others.map((child) => terminate(child)))
    },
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
