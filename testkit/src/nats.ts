import type { ChildProcess } from 'node:child_process'
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import { launch, terminate } from './process.ts'

/** A NATS server on a free loopback port. */
export interface NatsServer extends AsyncDisposable {
  /** `host:port`, which stays the same after a restart. */
  readonly address: string
  /** Kills the server. */
  kill(): Promise<void>
  /** Starts it again. @returns when it accepts clients */
  start(): Promise<void>
}

/** What a test says when it is skipped. */
export const notInstalled =
  'NATS is not installed: `apt install nats-server`, or put `nats-server` on the PATH'

/** The path of nats-server, if it is installed. @throws if it is not and QUORATE_REQUIRE_PROGRAMS is 1 */
export function findNats(): string | undefined {
  // Debian installs it in /usr/sbin, which is only on root's PATH.
  const places = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin']
  const found = places.map((place) => join(place, 'nats-server')).find((file) => existsSync(file))
  if (found === undefined && process.env['QUORATE_REQUIRE_PROGRAMS'] === '1') throw new Error(notInstalled)
  return found
}

/**
 * Starts a server, with NATS's default settings unless `args` change them.
 *
 * @throws Error if there is no nats-server, or with its output if it exits before it is ready
 */
export async function startNats(args: readonly string[] = []): Promise<NatsServer> {
  const program = findNats()
  if (program === undefined) throw new Error(notInstalled)
  const port = await freePort()
  let server: ChildProcess
  const start = (): Promise<void> => {
    server = launch([program, '--addr', '127.0.0.1', '--port', String(port), ...args], {
      stdio: ['ignore', 'ignore', 'pipe'],
    })
    return untilReady(server)
  }
  const kill = (): Promise<void> => terminate(server)
  await start()
  return { address: `127.0.0.1:${port}`, kill, start, [Symbol.asyncDispose]: kill }
}

/** Reads the log, because a connection to the port could reach another program that took it. */
function untilReady(server: ChildProcess): Promise<void> {
  return new Promise((resolve, reject) => {
    let output = ''
    server.stderr!.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-4_096)
      if (output.includes('Server is ready')) resolve()
    })
    server.once('error', reject)
    server.once('close', () => reject(new Error(`nats-server exited:\n${output}`)))
  })
}
