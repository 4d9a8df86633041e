import { once } from 'node:events'
import { openStore } from '@quorate/store'
import { plane } from './plane.ts'

const [id, ...addresses] = process.argv.slice(2)
const peers = Object.fromEntries(addresses.map((address, index) => [index + 1, address]))

await using store = await openStore(plane, { path: `data-${id}`, id: Number(id), peers })
console.log(`controller ${id} runs`)
const failed = store.failed.then((error) => Promise.reject(error))
await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT'), failed])
