/** The process that opens logs, reads all of them and says what it saw. If LevelDB aborts it, the campaign has found a violation. */
import { serve } from '@quorate/testkit'
import type { Observation, ReadRequest } from './observation.ts'
import { observeAll } from './observe.ts'
import { place } from './place.ts'

const operations = {
  async observeAll(request: ReadRequest): Promise<Observation[]> {
    try {
      return await observeAll(request)
    } finally {
      await place.close()
    }
  },
}

/** What the reader can be asked to do. */
export type Operations = typeof operations

serve(operations)
