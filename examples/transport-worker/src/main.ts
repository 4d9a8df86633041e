// A store on three worker threads, and a client in the main thread.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { connectStore } from '@quorate/store'
import { definition, peers } from './definition.ts'
import { Switchboard } from './switchboard.ts'
import { workerTransport } from './worker-transport.ts'

const directory = await mkdtemp(join(tmpdir(), 'workers-'))
const switchboard = new Switchboard()
const workers = Object.keys(peers).map((id) => {
  const line = switchboard.plug()
  const workerData = { id: Number(id), path: join(directory, id), line }
  return new Worker(new URL('node.ts', import.meta.url), { workerData, transferList: [line] })
})

await Promise.all(workers.map((worker) => once(worker, 'message')))

const store = connectStore(definition, {
  peers,
  clusterId: 'greetings',
  transport: workerTransport(switchboard.plug()),
})
console.log(await store.execute.greet({ name: 'you', text: 'hello from a thread' }))
await store.close()

for (const worker of workers) worker.postMessage('stop', [])
await Promise.all(workers.map((worker) => once(worker, 'exit')))
await rm(directory, { recursive: true })
