/** One voter with a small heap. */
import { silentLogger } from '@quorate/base'
import { openStore } from '@quorate/store'
import { readTask, serve } from '@quorate/testkit'
import type { VoterTask } from '../migration/voters.ts'
import { definition } from './definition.ts'

/** What a voter holds. */
export interface VoterReport {
  readonly rows: number
  /** Live bytes of the heap, above those before the store was opened. */
  readonly heapBytes: number
  /** `store_image_bytes`, or 0 if this process has not led. */
  readonly estimatedBytes: number
  readonly hasWarned: boolean
}

function liveBytes(): number {
  globalThis.gc?.()
  return process.memoryUsage().heapUsed
}

const { id, path, peers } = readTask() as VoterTask
const baseline = liveBytes()
let [estimatedBytes, hasWarned] = [0, false]
const store = await openStore(definition, {
  id,
  path,
  peers,
  commandTimeoutMs: 60_000,
  logger: {
    ...silentLogger,
    warn: (fields: { code?: string }) => void (hasWarned ||= fields.code === 'STORE_MEMORY_LOW'),
  },
  metrics: {
    set: (name, value) => void (name === 'store_image_bytes' && (estimatedBytes = value)),
    add() {},
    record() {},
  },
})

const operations = {
  async report(): Promise<VoterReport> {
    await store.barrier()
    return { rows: store.image.users.size, heapBytes: liveBytes() - baseline, estimatedBytes, hasWarned }
  },
  /** Takes a snapshot, and then reports. */
  async snapshot(): Promise<VoterReport> {
    await store.barrier()
    await store.snapshot()
    return operations.report()
  },
}

/** What a voter can be asked to do. */
export type Operations = typeof operations

serve(operations)
