import { systemClock } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'
import { drawText } from '@quorate/testkit'
import type { Connection, Listener, RequestHandler, Transport } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import { tcp } from '@quorate/transport-tcp'
import t from 'tap'
import type { TestCluster } from '../../../../broker/test/support/cluster.ts'
import { Firewall } from '../../support/firewall.ts'
import { Wires } from '../wires.ts'

/** Sends frames to a server that restarts, also during a request. @returns each response or error */
async function outcomesOn(client: Transport, server: Transport, firstAddress: string, seed: number) {
  const random = seededRandom(seed)
  const outcomes: string[] = []
  const codeOf = (error: Error & { code?: unknown }) =>
    error.name === 'AbortError' ? 'aborted' : String(error.code)
  let arrival: PromiseWithResolvers<void> | undefined
  const handler: RequestHandler = async (frame, { signal }) => {
    if (arrival === undefined) return [Buffer.from('echo '), Buffer.from(frame)]
    arrival.resolve()
    await new Promise((resolve) => signal.addEventListener('abort', resolve))
    return new Uint8Array()
  }
  let listener: Listener = await server.listen(firstAddress, handler)
  const { address } = listener
  let connection: Connection = await client.connect(address)
  for (let step = 0; step < 40; step++) {
    const parts = Array.from({ length: 1 + random.upTo(3) }, () => Buffer.from(drawText(random, 1_024, 1)))
    const action = random.pick(['respond', 'respond', 'abort', 'restart'])
    const caller = new AbortController()
    const send = () =>
      connection
        .request(parts, { signal: caller.signal })
        .then((bytes) => Buffer.from(bytes).toString(), codeOf)
    arrival = action === 'respond' ? undefined : Promise.withResolvers()
    const outcome = send()
    await arrival?.promise
    if (action === 'abort') caller.abort()
    if (action === 'restart') await listener.close()
    outcomes.push(await outcome)
    if (action !== 'restart') continue
    await connection.closed
    outcomes.push(await send(), await client.connect(address).then(() => 'connected', codeOf))
    listener = await server.listen(address, handler)
    connection = await client.connect(address)
  }
  await connection.close()
  await listener.close()
  return outcomes
}

for (let seed = 1; seed <= 3; seed++)
  t.test(`without faults, the simulator's wires behave as TCP does, with seed ${seed}`, async (t) => {
    const cluster = { network: memoryNetwork(), frozen: new Map(), clock: systemClock }
    const fail = (fault: string) => void t.fail(fault)
    const observer = { violate: fail, count: fail, trace: undefined }
    const wires = new Wires(cluster as unknown as TestCluster, seededRandom(seed), new Set(), observer)
    const endOf = (machine: number) => new Firewall().around(machine, wires.transport(machine))
    const real = await outcomesOn(tcp(), tcp(), '127.0.0.1:0', seed)
    t.strictSame(await outcomesOn(endOf(11), endOf(12), 'broker-12:1', seed), real)
    for (const outcome of ['aborted', 'TRANSPORT_DISCONNECTED', 'TRANSPORT_REFUSED'])
      t.ok(real.includes(outcome), outcome)
  })
