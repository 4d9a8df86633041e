// A store on three nodes in this process, which talk over WebSockets.
import { randomBytes } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { openStore } from '@quorate/store'
import { definition } from './definition.ts'
import { servePage } from './serve-page.ts'
import { webSocketTransport } from './web-socket-transport.ts'

const directory = await mkdtemp(join(tmpdir(), 'web-sockets-'))
// Without a token, any page in a browser on this machine could connect. On several machines, add `tls`.
const token = randomBytes(32).toString('hex')
const transport = webSocketTransport({ token })

// Ports that are free until the nodes listen there.
const reserved = await Promise.all(
  [1, 2, 3].map(() => transport.listen('127.0.0.1:0', async (frame) => frame)),
)
const peers = Object.fromEntries(reserved.map(({ address }, index) => [index + 1, address]))
for (const listener of reserved) await listener.close()

const [one, two, three] = await Promise.all([open(1), open(2), open(3)])
await one.execute.greet({ name: 'you', text: 'hello over WebSockets' })
await three.barrier()
console.log(three.image.greetings.get('you')?.text)

if (process.argv.includes('--page')) {
  await using page = await servePage(peers)
  console.log(`open ${page.url}/#${token} and type lines here; Ctrl-D ends it`)
  for await (const text of createInterface(process.stdin)) await two.execute.greet({ name: 'you', text })
}

for (const node of [one, two, three]) await node.close()
await rm(directory, { recursive: true })

function open(id: number) {
  return openStore(definition, { path: join(directory, `${id}`), id, peers, transport })
}
