import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'

/** `quorate`. */
export const program = join(import.meta.dirname, '..', '..', 'packages', 'server', 'src', 'bin.ts')

/** Formats a node in `directory` that has these keys in its config file. @returns the path of that file */
export async function formatNode(directory: string, keys: object): Promise<string> {
  const config = join(directory, 'config.json')
  await writeFile(
    config,
    JSON.stringify({ clusterId: 'benchmark', dataDirectory: 'data', logLevel: 'error', ...keys }),
  )
  await promisify(execFile)(process.execPath, [program, 'format', '--config', config])
  return config
}

/** @returns when the node says that it can do its part */
export async function startNode(config: string): Promise<ChildProcess> {
  const stdio = ['ignore', 'inherit', 'inherit', 'ipc'] as const
  const node = spawn(process.execPath, [program, 'start', '--config', config], { stdio: [...stdio] })
  await once(node, 'message')
  return node
}

/** @returns when its process is gone */
export async function stop(node: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (node.exitCode !== null || node.signalCode !== null) return
  const exited = once(node, 'exit')
  node.kill(signal)
  await exited
}
