import { layoutOf } from './identity.ts'
import { readText, writeJson } from './durable-file.ts'

/**
 * Whether the node on this disk has been a voter. It then never requests promotion automatically: if it is not a voter now, it
 * was removed.
 *
 * @throws what the file system throws
 */
export async function hasVoted(path: string): Promise<boolean> {
  return (await readText(layoutOf(path).voted)) !== undefined
}

/** Records durably that the node is a voter. @throws what the file system throws */
export function noteVoting(path: string): Promise<void> {
  return writeJson(layoutOf(path).voted, { version: 1 })
}
