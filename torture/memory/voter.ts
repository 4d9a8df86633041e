/** One voter with a small heap. It responds to every message with a {@link VoterReport}. */
import { silentLogger } from '@quorate/base'
import { openStore } from '@quorate/store'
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

const { id, path, peers } = JSON.parse(process.argv[2] ?? '') as VoterTask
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
process.on('message', (request) => void respond(request))
process.send?.('open')

async function respond(request: unknown): Promise<void> {
  await store.barrier()
  if (request === 'snapshot') await store.snapshot()
  const report = {
    rows: store.image.users.size,
    heapBytes: liveBytes() - baseline,
    estimatedBytes,
    hasWarned,
  }
  process.send?.(report satisfies VoterReport)
}
