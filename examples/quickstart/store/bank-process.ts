import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { BankNode } from './bank.ts'

/** A node of the store as an operating system process. */
export interface BankProcess {
  readonly pid: number | undefined
  /** Resolves when the node has opened its store. */
  readonly ready: Promise<unknown>
  /** The receipts of the events on this node's disk, in order, once it has every acknowledged one. */
  receipts(): Promise<readonly number[]>
  /** Sends SIGKILL. @returns when the process has exited */
  kill(): Promise<unknown>
}

/** The bundle of node.ts. */
const program = fileURLToPath(new URL('store-node.js', import.meta.url))

/** Starts a node, in a process group of its own like those of the cluster. Its output goes to a file beside its directory. */
export function startBankProcess(node: BankNode): BankProcess {
  const output = openSync(`${node.path}.log`, 'a')
  const child = spawn(process.execPath, [program, JSON.stringify(node)], {
    stdio: ['ignore', output, output, 'ipc'],
    detached: true,
  })
  closeSync(output)
  const exited = once(child, 'exit')
  const nextMessage = async (): Promise<unknown> => {
    const failure = exited.then(() => Promise.reject(new Error(`node ${node.id} of the store has exited`)))
    const [message] = (await Promise.race([once(child, 'message'), failure])) as unknown[]
    return message
  }
  return {
    pid: child.pid,
    ready: nextMessage(),
    receipts() {
      child.send('receipts')
      return nextMessage() as Promise<readonly number[]>
    },
    kill() {
      child.kill('SIGKILL')
      return exited
    },
  }
}
