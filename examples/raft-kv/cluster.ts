import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import type { RaftStatus } from '@quorate/raft'

const program = join(import.meta.dirname, 'src', 'raft-kv.ts')

/** The `host:port` addresses of a node, for other nodes and for clients. */
export interface NodeAddresses {
  readonly raft: string
  readonly http: string
}

/** How to run a node. */
export interface NodeOptions {
  readonly id: number
  /** The addresses of all nodes, including this one. */
  readonly addresses: ReadonlyMap<number, NodeAddresses>
  /** Holds the node's data and output. */
  readonly directory: string
  /** @default none */
  readonly flags?: readonly Flag[]
}

type Flag = '--level' | '--join' | '--pipelined'

/** A node as an operating system process, which can be started again after it ended. */
export class NodeProcess implements AsyncDisposable {
  readonly id: number
  readonly http: string
  readonly #options: NodeOptions
  #child: ChildProcess | undefined
  #isFormatted = false

  constructor(options: NodeOptions) {
    this.id = options.id
    this.http = options.addresses.get(options.id)!.http
    this.#options = options
  }

  /** What its processes have written to standard error. */
  get output(): string {
    return readFileSync(join(this.#options.directory, 'output'), 'utf8')
  }

  /** The CPU time of the process in milliseconds, at Linux's resolution of 10 ms. */
  get processorMs(): number {
    const [, fields = ''] = readFileSync(`/proc/${this.#child?.pid}/stat`, 'latin1').split(') ')
    const [user, system] = fields.split(' ').slice(11)
    return 10 * (Number(user) + Number(system))
  }

  /** Resolves when it serves HTTP; it may have found no leader yet. */
  async start(): Promise<void> {
    const { id, addresses, directory, flags = [] } = this.#options
    mkdirSync(directory, { recursive: true })
    const output = openSync(join(directory, 'output'), 'a')
    const voters = [...addresses].map(([node, { raft, http }]) => `${node}=${raft},${http}`)
    const format = this.#isFormatted ? [] : ['--format']
    const env = {
      // Compiling is half of the start-up time, so cache it across restarts.
      NODE_COMPILE_CACHE: join(directory, 'compiled'),
      ...process.env,
      // Omit the modules that a test runner preloads.
      NODE_OPTIONS: '',
    }
    const child = spawn(process.execPath, [program, ...format, ...flags, String(id), directory, ...voters], {
      stdio: ['ignore', 'pipe', output],
      env,
    })
    closeSync(output)
    this.#child = child
    const ended = once(child, 'exit').then(() => 'ended')
    if ((await Promise.race([once(child.stdout!, 'data'), ended])) === 'ended') {
      throw new Error(`node ${id} did not start: ${this.output.slice(-1_000)}`)
    }
    this.#isFormatted = true
  }

  /** Sends `signal` and, if it is fatal, waits for the process to exit. */
  async kill(signal: 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT'): Promise<void> {
    const child = this.#child
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return
    if (signal === 'SIGSTOP' || signal === 'SIGCONT') return void child.kill(signal)
    const gone = once(child, 'exit')
    child.kill(signal)
    await gone
  }

  /** The node's status. @throws if it does not respond within `timeoutMs` */
  async status(timeoutMs = 1_000): Promise<RaftStatus> {
    const response = await fetch(`http://${this.http}/status`, { signal: AbortSignal.timeout(timeoutMs) })
    return (await response.json()) as RaftStatus
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill('SIGKILL')
  }
}

/** Addresses on free ports of 127.0.0.1 for `ids`. */
export async function freeAddresses(ids: readonly number[]): Promise<ReadonlyMap<number, NodeAddresses>> {
  return new Map(
    await Promise.all(
      ids.map(async (id) => [id, { raft: await freeAddress(), http: await freeAddress() }] as const),
    ),
  )
}

/** `count` nodes with their data below `directory`, none of them started. */
export async function makeNodes(
  count: number,
  directory: string,
  flags: readonly Flag[] = [],
): Promise<readonly NodeProcess[]> {
  const ids = Array.from({ length: count }, (_, index) => index + 1)
  const addresses = await freeAddresses(ids)
  return ids.map((id) => new NodeProcess({ id, addresses, flags, directory: join(directory, `node-${id}`) }))
}

/** Waits for the leader of the highest epoch that any node reports. */
export async function findLeader(nodes: readonly NodeProcess[]): Promise<NodeProcess> {
  for (;;) {
    const statuses = await Promise.all(
      nodes.map(async (node) => ({ node, status: await node.status().catch(() => undefined) })),
    )
    const leading = statuses.filter(({ status }) => status?.role === 'leader')
    const [newest] = leading.toSorted((a, b) => b.status!.epoch - a.status!.epoch)
    if (newest !== undefined) return newest.node
    await new Promise((resolve) => setTimeout(resolve, 20))
  }
}
