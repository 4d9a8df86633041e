// Virtual time.
import { readFileSync, writeFileSync } from 'node:fs'
import { systemClock, systemRandom } from '@quorate/base'
import { type Api, handle, rpcClient, serveRpc, type Transport } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { exportApi, importApi, locateApi } from '../src/protocol/client-apis.ts'
import { shard } from './support/cluster.ts'

const ports = { clock: systemClock, random: systemRandom }
const server = { id: 11, address: 'server-11:1' }
const step = { ...shard, topicId: 'AbCdEfGhIjKlMnOpQrSt-_', stream: 's', index: 2 }
const piece = { bytes: Uint8Array.of(1, 2), isLast: true }
const question = { ...shard, clusterId: 'here', barrierMs: 250 }
const located = { topicId: step.topicId, count: 4, leader: server, clusterId: 'here', servers: [server] }
type Exchange = [Api, unknown, unknown]
const first: Exchange[] = [
  [{ ...locateApi, versions: locateApi.versions.slice(0, 1) }, question, located],
  [exportApi, { ...step, maxBytes: 1_024 }, { ...piece, waitedMs: 1.5 }],
  [importApi, { ...step, ...piece }, { waitedMs: 500 }],
]
const second: Exchange[] = [[locateApi, question, { ...located, store: { id: 'store', isRestored: true } }]]

t.test('the requests and responses of version 1 keep their bytes', (t) => compare(t, first, 'frames.txt'))
t.test('LocateShard of version 2 keeps its bytes', (t) => compare(t, second, 'locate-2-frames.txt'))

async function compare(t: Test, exchanges: readonly Exchange[], fixture: string) {
  const inner = memoryNetwork().transport('host')
  const frames: string[] = []
  const record = (frame: Uint8Array | readonly Uint8Array[]) =>
    frames.push(Buffer.concat([frame].flat()).toString('hex'))
  const transport: Transport = {
    connect: (address) => inner.connect(address),
    listen: (address, handler) =>
      inner.listen(address, async (frame, context) => {
        record(frame)
        const response = await handler(frame, context)
        record(response)
        return response
      }),
  }
  const handlers = exchanges.map(([api, , response]) => handle(api, () => response))
  await using listener = await serveRpc({ transport, address: 'host:1', handlers })
  await using client = rpcClient({ ...ports, transport, address: listener.address })
  for (const [api, request, response] of exchanges) t.same(await client.request(api, request), response)
  const file = `${import.meta.dirname}/fixtures/1/${fixture}`
  // The first exchange is that of the versions.
  const text = `${frames.slice(2).join('\n')}\n`
  if (process.env['REWRITE'] === '1') writeFileSync(file, text)
  t.equal(text, readFileSync(file, 'utf8'))
}
