import {
  createMemorySnapshotDirectory,
  createMemoryStorage,
  openMemoryLog,
  openMemorySnapshots,
} from '@quorate/log/memory'
import t from 'tap'
import { localOrdering } from '../../src/backends/local/local-ordering.ts'
import { openTally } from '../support/open-tally.ts'

/** A store that is opened again on the same disk each time, and makes a snapshot after each command. */
async function world(commands: number) {
  const [storage, directory] = [createMemoryStorage(), createMemorySnapshotDirectory()]
  const open = async () => {
    const [log, snapshots] = [await openMemoryLog({ storage }), await openMemorySnapshots({ directory })]
    const close = async (): Promise<void> => {
      await snapshots.close()
      await log.close()
    }
    return { log, snapshots, close, ordering: localOrdering({ log, snapshots }) }
  }
  const { log, snapshots, close, ordering } = await open()
  const store = await openTally(ordering)
  for (let count = 0; count < commands; count += 1) {
    await store.execute.add({ name: 'a' })
    await ordering.snapshot()
  }
  const [kept, startOffset] = [snapshots.all, log.startOffset]
  await store[Symbol.asyncDispose]()
  await close()
  return { directory, open, kept, startOffset }
}

t.test('two snapshots are kept, and the log from where the older one ends', async (t) => {
  const { kept, startOffset } = await world(4)
  t.equal(kept.length, 2)
  t.equal(startOffset, kept[0]?.endOffset)
})

t.test('the previous snapshot replaces a damaged one', async (t) => {
  const { directory, open, kept } = await world(3)
  directory.corrupt(kept[1]!, 40)
  const { ordering, close } = await open()
  const store = await openTally(ordering)
  t.same(store.image, { a: 3 })
  await store[Symbol.asyncDispose]()
  await close()
})

t.test('where both are damaged nothing is opened, and the reason is named', async (t) => {
  const { directory, open, kept } = await world(3)
  for (const snapshot of kept) directory.corrupt(snapshot, 40)
  const { ordering, close } = await open()
  await t.rejects(openTally(ordering), {
    code: 'STORE_SNAPSHOT_MISSING',
    cause: { code: 'LOG_SNAPSHOT_CORRUPT' },
  })
  await close()
})
