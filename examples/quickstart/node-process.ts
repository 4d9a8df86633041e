import { execFile, spawn, type ChildProcess } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import type { ReadyMessage } from '@quorate/server'

/** The path of the `quorate` program, which index.ts bundles beside this code. */
export const program = fileURLToPath(new URL('quorate.js', import.meta.url))

/** Runs a command of `quorate` to its end. @throws Error with its output if it fails */
export async function quorate(...args: readonly string[]): Promise<void> {
  await promisify(execFile)(process.execPath, [program, ...args])
}

/** How a process ended. */
interface Exit {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
}

/** `quorate start` as an operating system process. */
export interface NodeProcess {
  readonly pid: number
  /** Resolves when the node is ready. Rejects with its last log line if it exits first. */
  readonly ready: Promise<void>
  readonly exited: Promise<Exit>
  readonly running: boolean
  kill(signal: NodeJS.Signals): void
  /** Lets this process exit while the node keeps running. */
  release(): void
}

/**
 * Starts a node. Its output goes to `logPath`.
 *
 * It gets a process group of its own, so that Ctrl-C reaches the demonstration alone, which then ends the nodes.
 */
export function startNode(configPath: string, logPath: string): NodeProcess {
  const output = openSync(logPath, 'a')
  const child = spawn(process.execPath, [program, 'start', '--config', configPath], {
    stdio: ['ignore', output, output, 'ipc'],
    detached: true,
  })
  closeSync(output)
  if (child.pid === undefined) throw new Error(`${process.execPath} cannot be started`)
  const exited = new Promise<Exit>((resolve) => {
    child.once('exit', (code, signal) => resolve({ code, signal }))
  })
  const ready = Promise.race([readyMessage(child), exited.then(() => failBeforeReady(logPath))])
  // A node may be killed on purpose before it is ready.
  ready.catch(() => undefined)
  return {
    pid: child.pid,
    ready,
    exited,
    get running() {
      return child.exitCode === null && child.signalCode === null
    },
    kill: (signal) => void child.kill(signal),
    release() {
      child.disconnect()
      child.unref()
    },
  }
}

function readyMessage(child: ChildProcess): Promise<void> {
  return new Promise((resolve) => {
    child.on('message', (message) => {
      if ((message as ReadyMessage).type === 'ready') resolve()
    })
  })
}

async function failBeforeReady(logPath: string): Promise<never> {
  const lines = (await readFile(logPath, 'utf8')).trimEnd().split('\n')
  throw new Error(`the node exited before it was ready: ${lines.at(-1)}`)
}
