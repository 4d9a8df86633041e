import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'
import { connectStore, type TableSelection } from '@quorate/store'
import { ask, nextMessage, startChild, startProxy } from '@quorate/testkit'
import { tcp } from '@quorate/transport-tcp'
import { observed, send } from '../frames/campaign.ts'
import { makeFrame } from '../frames/make-frames.ts'
import { definition, type NodeReport } from './definition.ts'

/** What {@link fuzzChanges} has found. */
export interface ChangesResult {
  readonly answered: number
  readonly crashes: number
  readonly errors: number
  /** How much more memory the node needs than before, while the clients that never read are connected. */
  readonly grownBytes: number
  /** The rows in which a well-behaved client differs from the store at the end. */
  readonly wrongRows: number
}

const kinds = ['mutated', 'mutated', 'truncated', 'lying length'] as const
const rowsPerWorker = 3_000

/**
 * Sends `count` damaged requests of `changes`. Then it sends a tenth as many valid ones without ever polling their sessions, and as
 * many again without reading the socket, while the rows change.
 */
export async function fuzzChanges({ count, seed }: { count: number; seed: number }): Promise<ChangesResult> {
  const server = startChild(join(import.meta.dirname, 'server.ts'), [], ['--expose-gc'])
  let crashes = 0
  server.once('exit', () => (crashes += 1))
  try {
    const { address } = (await nextMessage(server)) as NodeReport
    await using client = connectStore(definition, {
      peers: [address],
      logger: silentLogger,
      commandTimeoutMs: 60_000,
    })
    const write = (worker: string, note: string) =>
      client.execute.assign({ worker, count: rowsPerWorker, note })
    await write('a', 'first'.repeat(20))
    const { opens, all } = await honestFrames(address)
    const before = (await ask(server)) as NodeReport
    const notes = new Map<string, string | undefined>()
    const following = (async () => {
      for await (const { reset, rows } of client.changes({ tables: ['units'] })) {
        if (reset) notes.clear()
        for (const { key, after } of rows.units) notes.set(String(key), after?.note)
        if (notes.has('last,0')) return
      }
    })()

    const random = seededRandom(seed)
    const connect = () => tcp().connect(address)
    const { answered } = await send(connect, count, () => makeFrame(random.pick(kinds), random, all))
    await using proxy = await startProxy({ host: '127.0.0.1', port: Number(address.split(':')[1]) })
    await using deaf = await tcp().connect(`127.0.0.1:${proxy.port}`)
    await deaf.request(opens[0]!)
    proxy.toClient.cut()
    for (let round = 1; round <= 10; round++) {
      // These reject when the connection closes.
      for (let sent = 0; sent < count / 100; sent++) deaf.request(random.pick(opens)).catch(() => undefined)
      await send(connect, count / 100, () => random.pick(opens))
      await write('a', `round ${round}`.repeat(20))
    }
    const { usedBytes, errors } = (await ask(server)) as NodeReport
    proxy.close()
    await write('a', 'final')
    await write('last', 'final')
    await Promise.race([following, sleep(60_000, undefined, { ref: false })])
    const wrongRows = 2 * rowsPerWorker - [...notes.values()].filter((note) => note === 'final').length
    return { answered, crashes, errors, grownBytes: usedBytes - before.usedBytes, wrongRows }
  } finally {
    if (server.connected) server.disconnect()
  }
}

/** The requests of real iterations: a reset of several pages, a resumed one, and one with many selections. */
async function honestFrames(address: string): Promise<Record<'opens' | 'all', readonly Uint8Array[]>> {
  const { transport, frames } = observed()
  await using client = connectStore(definition, { peers: [address], transport })
  const many = Array.from({ length: 200 }, (_, unit) => ({ table: 'units', prefix: ['a', unit] }) as const)
  for (const options of [{ tables: ['units'] }, { tables: [many[0]!], after: 1 }, { tables: many }] as const)
    for await (const _ of client.changes<TableSelection<typeof definition>>(options)) break
  const all = frames.filter((frame) => Buffer.from(frame).includes('.changes'))
  return { all, opens: all.filter((frame) => Buffer.from(frame).includes('[["1",')).toReversed() }
}
