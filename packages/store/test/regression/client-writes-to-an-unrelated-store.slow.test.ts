// Virtual time.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { backupStore, connectStore, moveStore, openStore, restoreStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { archived, MemoryBucket } from '../support/archiving.ts'
import { sizable } from '../support/notes.ts'
import { inside } from '../support/inside.ts'

function site(t: Test, kind: string) {
  const root = t.testdir()
  const network = memoryNetwork()
  const transport = network.transport('n1')
  const hidden = (name: string) => ({ path: join(root, name), logger: silentLogger })
  const served = (name: string): Any => ({
    ...hidden(name),
    ...(kind === 'a quorum'
      ? { id: 1, peers: { 1: 'n1' }, transport }
      : { clientListeners: [{ listen: 'n1', transport }] }),
  })
  const connect = () =>
    connectStore(sizable, { peers: ['n1'], transport: network.transport('client'), logger: silentLogger })
  return { backup: join(root, 'backup'), hidden, served, connect }
}
const row = (id: number) => ({ id, text: '' })
const idsIn = (store: Any) => Array.from(store.image.notes, ({ id }: Any) => id)

for (const kind of ['a quorum', 'a single node']) {
  for (const other of ['an empty store', 'the restore of another store', 'the move of another store'])
    t.test(`a client of ${kind} that is gone does not write to ${other}`, async (t) => {
      const { backup, hidden, served, connect } = site(t, kind)
      await using client = connect()
      await using own = await openStore(sizable, served('own'))
      await client.execute.put(row(1))
      await own.close()
      await using source = await openStore(sizable, hidden('source'))
      await backupStore(source, backup)
      await using stranger = await (other === 'an empty store'
        ? openStore(sizable, served('other'))
        : other.includes('restore')
          ? restoreStore(sizable, backup, served('other'))
          : moveStore(source, served('other')))
      await t.rejects(client.execute.put(row(2)), { code: 'STORE_NO_LEADER' })
      await using fresh = connect()
      await fresh.execute.put(row(3))
      t.same(idsIn(stranger), [3])
      await stranger.close()
      await using back = await openStore(sizable, served('own'))
      await client.execute.put(row(4))
      t.same(idsIn(back), [1, 4])
    })

  for (const way of ['two moves', 'a backup', 'an archive'])
    t.test(`an idle client of ${kind} follows it through ${way}`, async (t) => {
      const { backup, hidden, served, connect } = site(t, kind)
      const bucket = new MemoryBucket()
      await using client = connect()
      await using own = await openStore(sizable, { ...served('own'), archive: { bucket } })
      await client.execute.put(row(1))
      await archived(own)
      await client.execute.put(row(2))
      await archived(own)
      await backupStore(own, backup)
      await using between = way === 'two moves' ? await moveStore(own, hidden('between')) : undefined
      await own.close()
      const first = await (between
        ? moveStore(between, served('next'))
        : restoreStore(sizable, way === 'a backup' ? backup : { bucket }, served('next')))
      await first.close()
      await using next = await openStore(sizable, served('next'))
      await client.execute.put(row(3))
      t.same(idsIn(next), [1, 2, 3])
    })
}

t.test('a store that is restored from the fixture names its sources', async (t) => {
  const { formerIdsOf } = await import('../../src/state-machine/system/former-ids.ts')
  const fixture = (name: string) => join(import.meta.dirname, '../fixtures/former-ids-1', name)
  await using store: Any = await restoreStore(sizable, fixture('backup'), site(t, '').hidden('restored'))
  t.same(formerIdsOf(inside(store).replicated().state), JSON.parse(readFileSync(fixture('ids.json'), 'utf8')))
  t.same(idsIn(store), [1])
})
