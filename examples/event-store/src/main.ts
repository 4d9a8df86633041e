/**
 * Each run adds three deposits to an account, and prints every event so far: `node src/main.ts [DIRECTORY [ID]]`. With an id from
 * 1 to 3, it is one of three nodes, and prints events until it is stopped.
 */
import { CommandHandler, type Event } from '@event-driven-io/emmett'
import { openStore } from '@quorate/store'
import { eventStoreOn, streams } from './event-store.ts'

type Deposited = Event<'Deposited', { cents: number }>

const [path = 'events', id] = process.argv.slice(2)
const peers = { 1: '127.0.0.1:7401', 2: '127.0.0.1:7402', 3: '127.0.0.1:7403' }
const quorum = id === undefined ? {} : { id: Number(id), peers, commandTimeoutMs: 60_000 }
await using store = await openStore(streams, { path, history: 'permanent', ...quorum })
const eventStore = eventStoreOn(store)

const handle = CommandHandler<number, Deposited>({
  initialState: () => 0,
  evolve: (balance, event) => balance + event.data.cents,
  retry: { onVersionConflict: true },
})
// The three commands race. Two of them get a version conflict, and Emmett retries them.
await Promise.all(
  [100, 200, 300].map((cents) =>
    handle(eventStore, 'account-ada', () => ({ type: 'Deposited', data: { cents } })),
  ),
)

for await (const { metadata, type, data } of eventStore.subscribe()) {
  console.log(`${metadata.globalPosition} ${metadata.streamName} ${type} ${JSON.stringify(data)}`)
  if (id === undefined && metadata.globalPosition === BigInt(store.offset)) break
}
