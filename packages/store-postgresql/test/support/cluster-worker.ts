// A worker of a `node:cluster`. When the primary says so, it writes to a shared store and reports what it saw.
import { subscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { openStore } from '@quorate/store'
import { Pool } from 'pg'
import { postgresql } from '../../src/index.ts'
import { definition } from './counters.ts'

let [isLeader, changes] = [false, 0]
for (const change of ['began', 'ended'])
  subscribe(`quorate:store:leadership-${change}`, () => {
    isLeader = change === 'began'
    changes += 1
  })

const pool = new Pool(JSON.parse(process.argv[2]!))
const log = postgresql({ pool, name: 'workers', listen: '127.0.0.1:0' })
const store = await openStore(definition, { log, commandTimeoutMs: 30_000 })
await store.execute.add({ name: 'ready' })
process.send!('ready')

await once(process, 'message')
await store.barrier()
changes = 0
const counts = []
for (let command = 0; command < 50; command += 1) {
  counts.push(await store.execute.add({ name: 'shared' }))
  await setTimeout(10)
}
process.send!({ isLeader, changes, counts })
