/** The process that reads a large damaged log. It compares the batches itself, because sending them would take most of a round. */
import { errorCode } from '@quorate/base'
import { openLog } from '@quorate/log'
import type { Log } from '@quorate/log'
import { serve } from '@quorate/testkit'
import type { DamageVerdict } from './judge-damage.ts'
import { numberedPayload } from './payload.ts'

/** Offsets that are skipped after a read that reports damage. */
const skipped = 100

async function read({ path, batches }: { path: string; batches: number }): Promise<DamageVerdict> {
  try {
    await using log = await openLog({ path })
    if (log.endOffset !== batches) return { violation: 'lost', what: `the log ends at ${log.endOffset}` }
    return await readAll(log)
  } catch (error) {
    if (errorCode(error) !== 'LOG_DAMAGED') throw error
    return { outcome: 'reported', missing: 0 }
  }
}

async function readAll(log: Log): Promise<DamageVerdict> {
  let outcome: 'whole' | 'reported' = 'whole'
  for (let offset = 0; offset < log.endOffset;) {
    try {
      for (const { baseOffset, payload } of await log.read(offset)) {
        if (baseOffset !== offset) return { violation: 'hole', what: `offset ${offset} is skipped` }
        if (!numberedPayload(offset).equals(payload))
          return { violation: 'wrong', what: `other bytes at offset ${offset}` }
        offset += 1
      }
    } catch (error) {
      if (errorCode(error) !== 'LOG_CORRUPT') throw error
      outcome = 'reported'
      offset += skipped
    }
  }
  return { outcome, missing: 0 }
}

const operations = { read }

/** What the reader can be asked to do. */
export type Operations = typeof operations

serve(operations)
