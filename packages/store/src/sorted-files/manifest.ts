import { checksumBytes, DamagedError, type Files, seal, verify } from './files.ts'
import type { FileLayout, Span } from './sorted-file.ts'

/** Lists the sorted files of a directory. A file that it does not list is incomplete or replaced. */
export interface Manifest<State> {
  /** Oldest first. */
  readonly files: readonly (FileLayout & Span)[]
  /** What the owner of the directory stores with them. */
  readonly state: State
}

const name = 'manifest'
const version = 1

/** @param sizes - of all files @returns undefined if there is none @throws DamagedError */
export function readManifest<State>(
  files: Files,
  sizes: ReadonlyMap<string, number>,
): Manifest<State> | undefined {
  const size = sizes.get(name)
  if (size === undefined) return undefined
  const bytes = Buffer.alloc(Math.max(size, checksumBytes))
  files.read(name, 0, bytes)
  verify(bytes, 0, size, 1, name)
  const manifest = JSON.parse(bytes.toString('utf8', checksumBytes)) as Manifest<State> & { version: number }
  if (manifest.version !== version) throw new DamagedError(`its manifest has version ${manifest.version}`)
  return manifest
}

/** @returns when it is durable */
export function writeManifest<State>(files: Files, manifest: Manifest<State>): Promise<void> {
  const bytes = Buffer.from(' '.repeat(checksumBytes) + JSON.stringify({ version, ...manifest }))
  // With a seed of 0, a file of four zero bytes would pass.
  seal(bytes, 0, bytes.length, 1)
  return files.replace(name, bytes)
}
