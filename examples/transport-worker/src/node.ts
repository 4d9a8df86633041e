// One node of the store, in a thread of its own. Started by main.ts.
import { once } from 'node:events'
import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import { openStore } from '@quorate/store'
import { definition, peers } from './definition.ts'
import { workerTransport } from './worker-transport.ts'

const { id, path, line } = workerData as { id: number; path: string; line: MessagePort }
const store = await openStore(definition, {
  id,
  path,
  peers,
  clusterId: 'greetings',
  transport: workerTransport(line),
})
parentPort?.postMessage('open', [])
if (parentPort !== null) await once(parentPort, 'message')
await store.close()
