import { readFileSync } from 'node:fs'
import type { ProcessMemory } from '../../node/status/memory-watch.ts'
import { memoryLimitBytes } from './heap-limit.ts'

/** The memory of this process. Only Linux tells how much of it the kernel cannot reclaim. */
export function processMemory(): ProcessMemory | undefined {
  if (typeof readFileSync !== 'function' || process.platform !== 'linux') return undefined
  return { limitBytes: memoryLimitBytes(), usedBytes: anonymousBytes }
}

/** The resident size would also count the tables that LevelDB maps, for which no process is killed. */
function anonymousBytes(): number {
  try {
    return 1024 * Number(/^RssAnon:\s*(\d+)/m.exec(readFileSync('/proc/self/status', 'latin1'))?.[1] ?? 0)
  } catch {
    // A sandbox may hide the file, and the store works without it.
    return 0
  }
}
