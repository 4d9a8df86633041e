/** A node or a client that runs one build of the application. */
import { errorCode } from '@quorate/base'
import { connectStore, openStore, type Store, type StoreError } from '@quorate/store'
import { readTask, reportFailure, serve } from '@quorate/testkit'
import { load, ownRoot, type Task } from '../task.ts'
import type { ledger } from './application.ts'
import type { Entry, Filter } from './judge.ts'

const { place, build, isClient } = readTask() as Task
const definition = ((await import(build!)) as { ledger: Required<typeof ledger> }).ledger
const store = (
  isClient === true && 'path' in place
    ? connectStore(definition, { peers: place.peers! })
    : await openStore(definition, { ...load(ownRoot).optionsOf(place), history: 'permanent' })
) as Store<typeof definition>
if ('failed' in store)
  void store.failed.then((error) => {
    console.error(error)
    // A process must stop if a promotion has lost what it had applied.
    if (errorCode(error) === 'STORE_HISTORY_REPLACED') process.exit(0)
    return reportFailure(error).then(() => process.exit(1))
  })

type Stored = {
  readonly offset: number
  readonly type: string
  readonly data: Omit<Entry, 'offset' | 'type'>
}
const entryOf = ({ offset, type, data: { id, account, cents } }: Stored): Entry => ({
  offset,
  type,
  id,
  account,
  cents,
})

const operations = {
  join: () => store.members.join(),
  snapshot: () => store.barrier().then(() => store.snapshot()),
  setOwner: (row: { account: number; owner?: string }) => store.execute.setOwner(row as never),
  write: ({
    name,
    unchanged,
    ...input
  }: Stored['data'] & { name: 'deposit' | 'withdraw' | 'charge'; unchanged?: Filter & { after: number } }) =>
    store.execute[name](input, {
      idempotencyKey: `${input.id}`,
      ...(unchanged && { unchanged: unchanged as never }),
    }),
  async read({ filter, timeoutMs }: { filter: Filter; timeoutMs: number }) {
    if ('barrier' in store) await store.barrier()
    const events = store.events({ ...filter, signal: AbortSignal.timeout(timeoutMs) } as never)
    return Array.fromAsync(events as AsyncIterable<Stored>, entryOf)
  },
  /** Subscribes for half a second. */
  async subscribe(query: Filter & { after: number }) {
    const entries: Entry[] = []
    try {
      const events = store.subscribe({ ...query, signal: AbortSignal.timeout(500) } as never)
      for await (const event of events as AsyncIterable<Stored>) entries.push(entryOf(event))
      return { entries }
    } catch (error) {
      if (errorCode(error) !== 'STORE_HISTORY_LOST')
        return { entries, error: { code: errorCode(error), message: String(error) } }
      return { entries, keptUntil: (error as StoreError).details['offset'] as number }
    }
  },
}

/** What such a process can be asked to do. */
export type Operations = typeof operations

serve(operations)
