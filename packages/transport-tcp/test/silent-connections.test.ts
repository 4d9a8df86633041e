// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { fields, integer, matching, systemClock, systemRandom } from '@quorate/base'
import { startProxy, until } from '@quorate/testkit'
import { defineApi, handle, rpcClient, serveRpc, type Transport } from '@quorate/transport'
import t, { type Test } from 'tap'
import { tcp } from '../src/index.ts'

const bytes = matching<Uint8Array>('bytes', (given) => given instanceof Uint8Array)
const api = defineApi({
  key: 1_000,
  name: 'wait',
  versions: [{ request: fields({ waitMs: integer(0), size: integer(0) }), response: fields({ bytes }) }],
})
const quick = { waitMs: 0, size: 0 }

async function behindProxy(t: Test, silenceTimeoutMs: number) {
  const handler = handle(api, async ({ waitMs, size }, { signal }) => {
    await sleep(waitMs, undefined, { signal })
    return { bytes: new Uint8Array(size) }
  })
  const server = await serveRpc({
    transport: tcp(),
    address: '127.0.0.1:0',
    handlers: [handler],
    clock: systemClock,
  })
  const proxy = await startProxy({ host: '127.0.0.1', port: Number(server.address.split(':')[1]) })
  const [real, connections] = [tcp(), { opened: 0, closed: 0 }]
  const transport: Transport = {
    listen: (...given) => real.listen(...given),
    async connect(...given) {
      const connection = await real.connect(...given)
      connections.opened += 1
      void connection.closed.then(() => (connections.closed += 1))
      return connection
    },
  }
  const address = `127.0.0.1:${proxy.port}`
  const client = rpcClient({ transport, address, clock: systemClock, random: systemRandom, silenceTimeoutMs })
  t.teardown(async () => {
    proxy.close()
    await Promise.all([client.close(), server.close()])
  })
  await client.request(api, quick)
  return { client, proxy, connections }
}

for (const ending of ['times out', 'is cancelled'] as const)
  t.test(`a silent connection is replaced after a request ${ending}`, async (t) => {
    const { client, proxy, connections } = await behindProxy(t, 50)
    proxy.silence()
    const ask = () =>
      client.request(
        api,
        quick,
        ending === 'times out' ? { timeoutMs: 100 } : { signal: AbortSignal.timeout(100) },
      )
    await t.rejects(ask())
    await until(() => ask().then(Boolean, () => false), { timeoutMs: 10_000 })
    await until(() => connections.closed > 0)
    t.ok(connections.opened > 1)
  })

t.test('long polls and slow handlers keep their connection', async (t) => {
  const { client, connections } = await behindProxy(t, 400)
  const poll = client.request(api, { waitMs: 700, size: 0 })
  await t.rejects(client.request(api, { waitMs: 60_000, size: 0 }, { timeoutMs: 20 }), {
    code: 'RPC_TIMEOUT',
  })
  await poll
  await client.request(api, quick)
  t.same(connections, { opened: 1, closed: 0 })
})

t.test('a large frame arrives although the requests behind it time out', async (t) => {
  const { client, proxy, connections } = await behindProxy(t, 20)
  proxy.bytesPerSecond = 2_000_000
  const large = { waitMs: 0, size: 600_000 }
  t.equal((await client.request(api, large)).bytes.length, large.size)
  t.equal(connections.opened, 1, 'alone, it keeps the connection')
  const arriving = client.request(api, large)
  await t.rejects(client.request(api, { waitMs: 20, size: 0 }, { timeoutMs: 40 }), { code: 'RPC_TIMEOUT' })
  t.equal((await arriving).bytes.length, large.size)
})
