/** One node of the events campaign. It responds to each {@link Request} with a {@link Response}. */
import { errorCode } from '@quorate/base'
import { load, type Place, readTask } from './task.ts'

const { root, place, wantsHistory } = readTask()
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

/** A call of one of the {@link Operations}. */
export interface Request {
  readonly number: number
  readonly operation: keyof Operations
  readonly argument: unknown
}

/** Its result, or the code and message of its error. */
export interface Response {
  readonly number: number
  readonly result?: unknown
  readonly error?: { readonly code: string | undefined; readonly message: string }
}

process.on('message', ({ number, operation, argument }: Request) => {
  const send = (response: Omit<Response, 'number'>): unknown => process.send?.({ number, ...response })
  operations[operation](argument as never).then(
    (result) => send({ result }),
    (error: unknown) => send({ error: { code: errorCode(error), message: String(error) } }),
  )
})
process.send?.('open')
