// Virtual time.
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { connectStore, openStore } from '../../../src/index.ts'
import { copyBackup, runningSource } from '../../../src/internal.ts'
import { idsOf, range, sizable } from '../../support/notes.ts'

/** A page of 1 MiB takes three timeouts. */
const bytesPerSecond = 80_000
const peers = { 1: 'one' }

t.test('events and backups arrive on a link that carries no whole page in time', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork({ bytesPerSecond })
  const on = (host: string) => ({ peers, transport: network.transport(host) })
  const own = { path: `${path}/1`, id: 1, history: 'permanent' } as const
  await using store = await openStore(sizable, { ...on('one'), ...own })
  await store.execute.say({ count: 100, bytes: 5_000 })
  await store.execute.say({ from: 100, bytes: 500_000 })
  await using reader = connectStore(sizable, on('reader'))
  await using subscriber = connectStore(sizable, on('subscriber'))
  await using tool = runningSource(on('tool'))
  const [read, subscribed, backup] = await Promise.all([
    idsOf(reader.events()),
    idsOf(subscriber.subscribe({ after: 0 }), 101),
    copyBackup(tool.reads.backup(false), `${path}/backup`, new AbortController().signal),
  ])
  t.same(read, range(101))
  t.same(subscribed, range(101))
  t.equal(backup.offset, store.offset)
})
