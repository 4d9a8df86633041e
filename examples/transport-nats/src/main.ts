// A store on three nodes in this process, which talk through the NATS server at the given address.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { command, openStore, table } from '@quorate/store'
import { z } from 'zod'
import { openNatsTransport } from './nats-transport.ts'

const servers = process.argv[2] ?? usage()
// QUORATE_SECRET protects only `tcp()`. Here the server's TLS encrypts, and its login admits.
const { NATS_TOKEN: token, NATS_CA: caFile } = process.env
const protection = { ...(token && { token }), ...(caFile && { tls: { caFile } }) }
const greetings = table(1, { name: z.string(), text: z.string() }, { key: 'name' })
const greet = command({ greetings }, greetings.fields, (tx, greeting) => tx.greetings.set(greeting))
const peers = { 1: 'node-1', 2: 'node-2', 3: 'node-3' }
const directory = await mkdtemp(join(tmpdir(), 'nats-'))

const nodes = await Promise.all([open(1), open(2), open(3)])
await nodes[0].store.execute.greet({ name: 'you', text: 'hello over NATS' })
await nodes[2].store.barrier()
console.log(nodes[2].store.image.greetings.get('you')?.text)

for (const { store, transport } of nodes) {
  await store.close()
  await transport.close()
}
await rm(directory, { recursive: true })

async function open(id: keyof typeof peers) {
  const transport = await openNatsTransport({ servers, name: peers[id], ...protection })
  const store = await openStore(
    { greetings, greet },
    { path: join(directory, `${id}`), id, peers, clusterId: 'nats', transport },
  )
  return { store, transport }
}

function usage(): never {
  console.error('usage: node src/main.ts <host:port of a NATS server>')
  process.exit(2)
}
