import { once } from 'node:events'
import { openStore, StoreError } from '@quorate/store'
import { metadata, peers } from './metadata.ts'

const id = Number(process.argv[2])
await using store = await openStore(metadata, { path: `data-${id}`, id, peers })
for (;;) {
  try {
    // The first call names the cluster, and the controller refuses the later ones.
    await store.attempt.beginCluster({ clusterId: crypto.randomUUID() })
    break
  } catch (error) {
    // The other controllers may start later.
    if (!(error instanceof StoreError && ['STORE_NO_LEADER', 'STORE_OUTCOME_UNKNOWN'].includes(error.code)))
      throw error
    console.warn(`${error.message}; retrying`)
  }
}
console.log(`controller ${id} runs`)
const failed = store.failed.then((error) => Promise.reject(error))
await Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT'), failed])
