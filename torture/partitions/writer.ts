/** Opens a storage and changes it until it is killed. It notes each acknowledgement in a file. */
import { openSync, writeSync } from 'node:fs'
import { serve } from '@quorate/testkit'
import type { Tuning } from '../../packages/broker/src/records/storage/files/tuning.ts'
import { openStorage, optionsFor } from './scenario.ts'
import { Slot } from './workload.ts'

interface WriterTask {
  readonly path: string
  readonly tuning: Tuning
  readonly slots: readonly Pick<Slot, 'seed' | 'steps'>[]
  /** Gets the number of acknowledged changes of each slot, in four bytes each. */
  readonly progress: string
  /** Responds before it opens the storage, and not after. */
  readonly respondsEarly: boolean
}

async function write(
  { path, tuning, slots: starts, progress, respondsEarly }: WriterTask,
  respond: () => void,
): Promise<void> {
  const file = openSync(progress, 'r+')
  const slots = starts.map(({ seed, steps }) => new Slot(seed, steps))
  if (respondsEarly) respond()
  const { storage } = await openStorage(optionsFor(path, tuning))
  if (!respondsEarly) respond()
  await Promise.all(
    slots.map((slot, index) =>
      slot.run(storage, () => writeSync(file, Uint32Array.of(slot.steps), 0, 4, 4 * index) < 0),
    ),
  )
}

const operations = {
  /** The writes continue after the response. If one fails, its unhandled rejection ends the process. */
  write: (task: WriterTask) => new Promise<void>((respond) => void write(task, respond)),
}

/** What the writer can be asked to do. */
export type Operations = typeof operations

serve(operations)
