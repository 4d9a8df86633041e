import { once } from 'node:events'
import { openStore } from '@quorate/store'
import { metadata, peers } from './metadata.ts'

const id = Number(process.argv[2])
await using store = await openStore(metadata, { path: `data-${id}`, id, peers, waitForPeers: true })
await store.execute.beginCluster({ clusterId: 'documents' })
console.log(`controller ${id} runs`)
const failed = store.failed.then((error) => Promise.reject(error))
await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT'), failed])
