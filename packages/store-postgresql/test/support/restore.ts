import { PassThrough, Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { advanceStore, backupStore, type Ordering, restoreStore } from '@quorate/store'
import type { Test } from 'tap'
import { definition, textOf } from './counters.ts'
import { openStore } from '../../../store/test/support/patient.ts'

/** Backs up a store with a large row, restores it under another name, and advances its offset. */
export async function checkRestore(t: Test, logOf: (name: string) => Ordering): Promise<void> {
  await using source = await openStore(definition, { log: logOf('source') })
  const text = textOf(2_000_000)
  await source.execute.write({ name: 'large', text })
  await source.execute.add({ name: 'a' })
  const stream = new PassThrough()
  const [bytes] = await Promise.all([buffer(stream), backupStore(source, stream)])
  const restored = await restoreStore(definition, Readable.from([bytes]), { log: logOf('restored') })
  await restored.close()
  const offset = await advanceStore(definition, { log: logOf('restored') })
  t.ok(offset > restored.offset)
  await using store = await openStore(definition, { log: logOf('restored') })
  t.equal(store.offset, offset)
  t.ok(store.image.texts.get('large')?.text === text)
  t.equal(await store.execute.add({ name: 'a' }), 2)
}
