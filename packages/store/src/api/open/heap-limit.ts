import { getHeapStatistics } from 'node:v8'
import { resourceLimits } from 'node:worker_threads'

const mebibyte = 2 ** 20
/** For code, buffers and the commands in flight. */
const reservedBytes = 32 * mebibyte

/**
 * The default of `maxImageBytes`: half of what the heap can hold for long. A follower that receives a snapshot holds two images
 * until it has loaded it.
 */
export function defaultMaxImageBytes(): number {
  // A bundle for a browser has no `node:v8`. Its node only follows, and needs no limit.
  if (typeof getHeapStatistics !== 'function') return Infinity
  return Math.max(4 * mebibyte, Math.floor((oldSpaceBytes() - reservedBytes) / 2))
}

/** The bytes in use in the heap, garbage included. */
export function heapBytes(): number {
  return getHeapStatistics().used_heap_size
}

/** V8 reports only a limit that includes the young generation, which can be larger than a small old one. */
function oldSpaceBytes(): number {
  const total = getHeapStatistics().heap_size_limit
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ')
  const flag = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]
  const mebibytes = Number(flag ?? resourceLimits.maxOldGenerationSizeMb ?? 0)
  return mebibytes > 0 ? Math.min(total, mebibytes * mebibyte) : 0.85 * total
}
