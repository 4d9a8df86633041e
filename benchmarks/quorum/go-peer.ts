import { execFile, spawn, type ChildProcessWithoutNullStreams } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { freeAddress } from '@quorate/base/testing'
import type { LoadResult } from './cluster.ts'
import type { Load } from './protocol.ts'

/** A running quorum, and the process that loads it. */
export interface Loadable {
  load(load: Load): Promise<LoadResult>
  close(): Promise<void> | void
}

/** Builds the Go program of `name`, a folder of `benchmarks/peers`, into `directory`. @returns its path @throws with advice, if there is no Go */
export async function buildPeer(name: string, directory: string): Promise<string> {
  const binary = join(directory, name)
  const source = join(import.meta.dirname, '..', 'peers', name)
  try {
    await promisify(execFile)('go', ['build', '-o', binary, '.'], { cwd: source })
  } catch (cause) {
    const missing = (cause as NodeJS.ErrnoException).code === 'ENOENT'
    const advice = missing ? 'install Go 1.27 or newer' : (cause as Error).message
    throw new Error(`the peer ${name} cannot be built: ${advice}`, { cause })
  }
  return binary
}

/** Starts a built peer. What it says on its standard error is shown. */
export function startPeer(
  binary: string,
  options: Readonly<Record<string, string | number>>,
): ChildProcessWithoutNullStreams {
  const args = Object.entries(options).map(([name, value]) => `-${name}=${value}`)
  const child = spawn(binary, args, { stdio: ['pipe', 'pipe', 'pipe'] })
  child.stderr.pipe(process.stderr)
  return child
}

/** Has `caller` run each load. It reads one JSON object a line, and responds with one. Closing kills `children`. */
export function loadableBy(
  caller: ChildProcessWithoutNullStreams,
  children: readonly ChildProcessWithoutNullStreams[],
): Loadable {
  const lines = createInterface(caller.stdout)[Symbol.asyncIterator]()
  return {
    async load(load) {
      caller.stdin.write(`${JSON.stringify(load)}\n`)
      const { value, done } = await lines.next()
      if (done) throw new Error('the peer has ended')
      return JSON.parse(value) as LoadResult
    },
    close() {
      for (const child of children) child.kill('SIGKILL')
    },
  }
}

/** As many addresses on this machine, each with a port that nobody listens on now. */
export function freeAddresses(count: number): Promise<string[]> {
  return Promise.all(Array.from({ length: count }, freeAddress))
}
