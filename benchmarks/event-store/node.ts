/** One of the other two nodes. Its argument is the options of `openStore`, as JSON. */
import { streams } from '@quorate/example-event-store'
import { openStore, type StoreOptions } from '@quorate/store'

await openStore(streams, JSON.parse(process.argv[2] ?? '') as StoreOptions)
process.send?.('open')
