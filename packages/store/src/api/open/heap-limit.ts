import { totalmem } from 'node:os'
import { getHeapStatistics } from 'node:v8'
import { resourceLimits } from 'node:worker_threads'

const mebibyte = 2 ** 20
/** For code, buffers and the commands in flight. */
const reservedBytes = 32 * mebibyte

/** The share of the old space that live objects may take. From 80% on, V8 ends a process that spends its time collecting. */
export const usableShare = 0.75

/**
 * The default of `maxImageBytes`: half of what the heap can hold for long, because a follower that receives a snapshot holds two
 * images until it has loaded it. A node without peers never does.
 */
export function defaultMaxImageBytes(isAlone = false): number {
  // A bundle for a browser has no `node:v8`. Its node only follows, and needs no limit.
  if (typeof getHeapStatistics !== 'function') return Infinity
  const share = isAlone ? usableShare : 0.5
  return Math.max(4 * mebibyte, Math.floor((oldSpaceBytes() - reservedBytes) * share))
}

/** The memory of the process's container, or else of its machine. */
export function memoryLimitBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory?.() || Infinity)
}

/** V8 reports only a limit that includes the young generation, which can be larger than a small old one. */
export function oldSpaceBytes(): number {
  const memory = memoryLimitBytes()
  // Bun's heap has no fixed size, and the limit that it reports follows its use.
  if (process.versions['bun'] !== undefined) return memory / 2
  const total = getHeapStatistics().heap_size_limit
  const percentage = flag('max-old-space-size-percentage')
  const mebibytes = flag('max-old-space-size') ?? resourceLimits.maxOldGenerationSizeMb
  const declared = percentage === undefined ? mebibytes && mebibytes * mebibyte : (memory * percentage) / 100
  // The young generation is three semi-spaces. A worker does not see the flags of its process, but knows this size.
  const semiSpace = flag('max-semi-space-size')
  const young = semiSpace ? 3 * 2 ** Math.ceil(Math.log2(semiSpace)) : resourceLimits.maxYoungGenerationSizeMb
  const rest = total - (young ?? 0) * mebibyte
  if (declared) return Math.min(declared, rest > 0 ? rest : total)
  return young && rest > 0 ? rest : 0.85 * total
}

function flag(name: string): number | undefined {
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ').replaceAll('_', '-')
  const value = [...flags.matchAll(new RegExp(`--${name}[= ]([\\d.]+)`, 'g'))].at(-1)?.[1]
  return value === undefined ? undefined : Number(value)
}
