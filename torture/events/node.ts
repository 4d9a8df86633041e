/** One node of the events campaign. */
import { readTask, serve } from '@quorate/testkit'
import { load, type Place, type Task } from './task.ts'

const { root, place, wantsHistory } = readTask() as Task
const { api, definition, optionsOf } = load(root)
const store = await api.openStore(definition, {
  ...optionsOf(place),
  ...(wantsHistory && { history: 'permanent' }),
})
void store.failed.then(() => process.exit(1))

const operations = {
  pay: (id: number) => store.execute.pay({ id }),
  payOnce: (id: number) => store.execute.pay({ id }, { idempotencyKey: `${id}` }),
  join: () => store.members.join(),
  snapshot: () => store.snapshot(),
  barrier: () => store.barrier(),
  backup: async (file: string) => (await api.backupStore(store, file)).offset,
  move: async (to: Place) => (await api.moveStore(store, optionsOf(to))).close(),
  /** Each event as `offset:id`. */
  async read(tags: readonly string[]) {
    const events: string[] = []
    await store.barrier()
    for await (const { offset, data } of store.events({ tags })) events.push(`${offset}:${data.id}`)
    return events
  },
}

/** What a node can be asked to do. */
export type Operations = typeof operations

serve(operations)
