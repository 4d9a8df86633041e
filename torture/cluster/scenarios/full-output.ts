import { randomBytes } from 'node:crypto'
import { closeSync, openSync, statSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { Cluster } from '../cluster.ts'
import { callUntil } from './calling.ts'
import type { Scenario } from './scenario.ts'
import { Stopwatch } from './stopwatch.ts'

const connections = 10_000
/** Connections at a time. */
const strangers = 50

/**
 * One controller logs to a full disk, another to a pipe without a reader, and the third to a slow reader, while clients connect
 * and send garbage.
 */
export const fullOutput: Scenario = {
  name: 'full-output',
  async run(directory) {
    const full = openSync('/dev/full', 'w')
    await using cluster = await Cluster.start({
      directory,
      brokers: 0,
      stdout: (id) => (id === 1 ? full : 'pipe'),
    })
    closeSync(full)
    const { controllers } = cluster
    controllers[1]!.program.stdout!.destroy()
    const read = readSlowly(controllers[2]!.program.stdout!)

    using watch = new Stopwatch(() => controllers.map(({ program }) => program.pid))
    const isOver = new AbortController()
    const calling = callUntil(isOver.signal, cluster.client(), watch)
    let left = connections
    const send = async (): Promise<void> => {
      while (left > 0) await sendGarbage(controllers[left-- % controllers.length]!.address)
    }
    await Promise.all(Array.from({ length: strangers }, send))
    isOver.abort()
    const { withoutOutcome } = await calling
    const ended = controllers.filter(({ program }) => !program.isThere).length
    await Promise.all(controllers.map((node) => node.kill('SIGTERM')))
    const errors = controllers.map(({ id }) => statSync(join(directory, `node-${id}`, 'output')).size)
    return [
      { what: `controllers that ended by ${connections} connections with garbage`, value: ended, most: 0 },
      { what: 'calls without an outcome meanwhile', value: withoutOutcome, most: 0 },
      { what: 'log that was written, bytes', value: (await read) + Math.max(...errors), most: 1_000_000 },
    ]
  },
}

/** @returns bytes that there were, when the other end is closed */
async function readSlowly(stream: Readable): Promise<number> {
  let bytes = 0
  for await (const chunk of stream) {
    bytes += (chunk as Buffer).byteLength
    await new Promise((resolve) => setTimeout(resolve, 500))
  }
  return bytes
}

/** Resolves when the other side has enough of it. */
function sendGarbage(address: string): Promise<void> {
  const [host, port] = address.split(':') as [string, string]
  return new Promise((resolve) => {
    const socket = connect({ host, port: Number(port) })
    socket.on('error', () => undefined)
    socket.once('close', () => resolve())
    socket.setTimeout(1_000, () => socket.destroy())
    socket.resume()
    socket.write(randomBytes(200))
  })
}
