import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import type { Heap } from '../../node/leader/heap-check.ts'
import { oldSpaceBytes, usableShare } from './heap-limit.ts'

type Collect = (options?: { readonly type: 'minor' }) => void
let collector: Collect | undefined

/** The heap of this thread. Undefined where it has no fixed size. */
export function processHeap(): Heap | undefined {
  if (typeof getHeapStatistics !== 'function' || process.versions['bun'] !== undefined) return undefined
  const sizeBytes = oldSpaceBytes()
  return {
    sizeBytes,
    usableBytes: usableShare * sizeBytes,
    usedBytes: () => getHeapStatistics().used_heap_size,
    collect: (what) => (what === 'young' ? collectorOf()({ type: 'minor' }) : collectorOf()()),
  }
}

/** V8 gives its `gc` function only to the contexts that are created while the flag is set. */
function collectorOf(): Collect {
  collector ??= globalThis.gc as Collect | undefined
  if (collector !== undefined) return collector
  setFlagsFromString('--expose-gc')
  collector = runInNewContext('gc') as Collect
  setFlagsFromString('--no-expose-gc')
  return collector
}
