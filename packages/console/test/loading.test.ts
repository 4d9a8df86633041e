// Virtual time.
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { controller } from '@quorate/controller'
import { openStore } from '@quorate/store'
import t from 'tap'
import { prepare } from '../src/views/prepare.ts'
import type { Sources } from '../src/views/view.ts'

t.test('a node shows no topics until it has caught up', async (t) => {
  const options = { peers: { 1: await freeAddress() }, logger: silentLogger }
  await using store = await openStore(controller, options)
  const viewer = { principal: undefined, host: '', allows: () => true }
  const page = prepare('/api/topics', viewer, { store } as Sources)
  t.throws(page.read, { code: 'CONSOLE_UNAVAILABLE' })
  const quorum = { current: async () => undefined, history: () => [] }
  const cluster = prepare('/api/cluster', viewer, { store, quorum } as unknown as Sources)
  t.match(JSON.stringify(await cluster.read()), 'has not loaded the metadata')
  await using _ = await openStore(controller, { ...options, id: 1, path: t.testdir() })
  await store.barrier()
  t.match(await page.read(), { rows: [] })
  t.notMatch(JSON.stringify(await cluster.read()), 'has not loaded the metadata')
})
