/** Measures memory in a process of its own, and compares it with a release. The figures vary a little, so no table records them. */
import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'

/** By case, the bytes that each row keeps on the heap and in buffers. */
export type MemoryCosts = Readonly<Record<string, { readonly heap: number; readonly buffers: number }>>

/** What is allowed beyond 25%: two words, and a share of the larger count, whose noise would otherwise fail the smaller. */
const margin = { bytes: 16, share: 0.02 }

/** @param directory - a copy of the directory above this file, in another checkout */
export async function measureMemory(
  signal: AbortSignal,
  directory: string = join(import.meta.dirname, '..'),
): Promise<MemoryCosts> {
  const scratch = mkdtempSync(join(tmpdir(), 'quorate-memory-'))
  try {
    const { stdout } = await promisify(execFile)(
      process.execPath,
      ['--expose-gc', join(directory, 'memory/worker.ts'), scratch],
      { env: { ...process.env, NODE_OPTIONS: '' }, signal },
    )
    return JSON.parse(stdout)
  } finally {
    rmSync(scratch, { recursive: true, force: true, maxRetries: 3 })
  }
}

/** @returns a line for each count that is worse */
export function memoryRegressionsOf(release: MemoryCosts, head: MemoryCosts): string[] {
  return Object.entries(release).flatMap(([name, before]) => {
    const after = head[name]!
    const extra = margin.bytes + margin.share * Math.max(before.heap, before.buffers)
    return (['heap', 'buffers'] as const)
      .filter((count) => after[count] > 1.25 * Math.max(0, before[count]) + extra)
      .map((count) => `${name}: ${count} ${before[count]} -> ${after[count]} bytes`)
  })
}
