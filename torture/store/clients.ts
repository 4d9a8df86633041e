import { setTimeout as delay } from 'node:timers/promises'
import { type Random, seededRandom } from '../random.ts'
import { callNode, type NodeProcess } from './node-process.ts'
import type { CommandName, Reply } from './protocol.ts'

/** A command that a client called, and what it learned of it. Times in milliseconds on one clock that never goes back. */
export interface Call {
  /** Unique; every command that changes something leaves it in the store. */
  readonly id: string
  readonly node: number
  readonly command: CommandName
  readonly input: Readonly<Record<string, unknown>>
  readonly invokedMs: number
  readonly returnedMs: number
  /** Undefined if the process ended before it had an answer. */
  readonly reply: Reply | undefined
}

/** Who calls, and for how long. */
export interface ClientsOptions {
  readonly nodes: readonly NodeProcess[]
  /** There is a client at every node for each. */
  readonly keys: number
  readonly random: Random
  readonly signal: AbortSignal
}

/**
 * Runs clients on every node, each with one call in flight, until the signal aborts. @returns all their calls, by time of
 * return
 */
export async function runClients({ nodes, keys, random, signal }: ClientsOptions): Promise<readonly Call[]> {
  const calls: Call[] = []
  const clients = nodes.flatMap((node) =>
    Array.from({ length: keys }, (_, index) =>
      runClient(node, `key-${index}`, seededRandom(random.seed()), signal, calls),
    ),
  )
  await Promise.all(clients)
  return calls
}

async function runClient(
  node: NodeProcess,
  key: string,
  random: Random,
  signal: AbortSignal,
  calls: Call[],
): Promise<void> {
  const nodeId = node.task!.id
  /** Revision of the newest value it saw; `null`: there was none. */
  let expected: number | null = null
  for (let turn = 0; !signal.aborted; turn += 1) {
    const id = `${nodeId}-${key}-${turn}`
    const kind = random.between(1, 100)
    if (kind <= 20) expected = revisionOf(await call('read', { id, key }))
    else if (kind <= 40) expected = revisionOf(await call('look', { id, key }))
    else if (kind <= 60) await call('write', { id, key, value: id })
    else if (kind <= 65) await call('remove', { id, key })
    else if (kind <= 80) await call('swap', { id, key, value: id, expected })
    else if (kind <= 95) await call('add', { id, name: key })
    else await call('spread', { id, to: random.between(2, 5) })
    await delay(random.between(0, 10))
  }

  async function call(
    command: CommandName,
    input: Call['input'] & { readonly id: string },
  ): Promise<unknown> {
    await node.running
    const invokedMs = performance.now()
    const reply = await callNode(node, command, input)
    const returnedMs = performance.now()
    calls.push({ id: input.id, node: nodeId, command, input, invokedMs, returnedMs, reply })
    return reply?.answer
  }
}

function revisionOf(row: unknown): number | null {
  return (row as { revision: number } | null | undefined)?.revision ?? null
}
