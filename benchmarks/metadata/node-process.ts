import type { ChildProcess } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { nextMessage, outputOf, startChild } from '@quorate/testkit'

/** `quorate`. */
export const program = join(import.meta.dirname, '..', '..', 'packages', 'server', 'src', 'bin.ts')

/** Formats a node in `directory` that has these keys in its config file. @returns the path of that file */
export async function formatNode(directory: string, keys: object): Promise<string> {
  const config = join(directory, 'config.json')
  await writeFile(
    config,
    JSON.stringify({ clusterId: 'benchmark', dataDirectory: 'data', logLevel: 'error', ...keys }),
  )
  await outputOf([process.execPath, program, 'format', '--config', config])
  return config
}

/** @returns when the node is ready */
export async function startNode(config: string): Promise<ChildProcess> {
  const node = startChild(program, ['start', '--config', config])
  await nextMessage(node)
  return node
}
