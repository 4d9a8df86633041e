// Virtual time.
import {
  createMemorySnapshotDirectory,
  createMemoryStorage,
  openMemoryLog,
  openMemorySnapshots,
} from '@quorate/log/memory'
import t from 'tap'
import { z } from 'zod'
import { localOrdering } from '../../src/backends/local/local-ordering.ts'
import { command, table } from '../../src/index.ts'
import { openOn } from '../support/open-on.ts'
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

t.test('a snapshot keeps up with a log that grows during each of its writes', async (t) => {
  const { ordering, log, snapshots, close } = await (await world(0)).open()
  const notes = table(1, { id: z.int(), text: z.string() }, { key: 'id' })
  const put = command({ notes }, { from: z.int() }, (tx, { from }) => {
    for (let id = from; id < from + 40; id++) tx.notes.set({ id, text: 'a'.repeat(10_000) })
  })
  const first = await openOn(ordering, { notes, put })
  for (let from = 0; from < 640; from += 40) await first.execute.put({ from })
  await first.snapshot()
  await first.close()
  // Several intervals pass during one snapshot.
  const store = await openOn(localOrdering({ log, snapshots, snapshotIntervalBytes: 2 ** 20 }), {
    notes,
    put,
  })
  await store.execute.put({ from: 0 })
  let logBytes = 0
  const create = snapshots.create.bind(snapshots)
  snapshots.create = async (snapshot) => {
    const writer = await create(snapshot)
    const write = writer.write.bind(writer)
    writer.write = async (bytes) => {
      logBytes += 400_000
      await Promise.all([write(bytes), store.execute.put({ from: 0 })])
    }
    return writer
  }
  await store.snapshot()
  const { bytes } = snapshots.latest!
  t.ok(bytes > 6_400_000 && logBytes < 1.2 * bytes, `${logBytes} bytes of log for a snapshot of ${bytes}`)
  await store.close()
  await close()
})
