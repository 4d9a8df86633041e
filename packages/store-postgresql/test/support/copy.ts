import type { Ordering } from '@quorate/store'
import type { Test } from 'tap'
import { definition, recordingLogger } from './counters.ts'
import { openStore } from '../../../store/test/support/patient.ts'

/** Copies the database of a running store, and executes a command as soon as the copy is open. Both logs have `listen`. */
export async function checkCopy(
  t: Test,
  log: Ordering,
  copyDatabase: () => Promise<Ordering>,
): Promise<void> {
  await using original = await openStore(definition, { log })
  await original.execute.add({ name: 'customer' })
  const logger = recordingLogger()
  await using copy = await openStore(definition, { log: await copyDatabase(), logger })
  t.equal(await copy.execute.take({ name: 'customer' }), 0)
  await original.barrier()
  t.equal(original.image.counters.get('customer')?.count, 1)
  t.equal(copy.image.counters.get('customer')?.count, 0)
  t.match(logger.lines, [/this one is a copy/], 'it did not wait for the timeout')
}
