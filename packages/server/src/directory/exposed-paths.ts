import { stat } from 'node:fs/promises'
import type { Config } from '../config/schema.ts'

/** What more people may use than the user that runs the node. */
export interface ExposedPath {
  readonly path: string
  /** As `chmod` has it. */
  readonly mode: string
  /** What it should be. */
  readonly wanted: string
}

/**
 * The data directory and key files of a node that other users can read or write. On Windows, where modes do not control access,
 * it finds none.
 */
export async function exposedPaths({
  clientListeners,
  dataDirectory,
  kafka,
  tls,
}: Config): Promise<readonly ExposedPath[]> {
  if (process.platform === 'win32') return []
  const keys = [{ tls }, ...clientListeners, ...(kafka?.listeners ?? [])].flatMap((one) => one.tls?.key ?? [])
  const wanted = new Map([[dataDirectory, '700'], ...keys.map((key) => [key, '600'] as const)])
  const found: ExposedPath[] = []
  for (const [path, mode] of wanted) {
    // A missing path is reported by the code that needs it.
    const stats = await stat(path).catch(() => undefined)
    if (stats !== undefined && (stats.mode & 0o077) !== 0)
      found.push({ path, mode: (stats.mode & 0o777).toString(8), wanted: mode })
  }
  return found
}
