// Virtual time.
import { manualClock } from '@quorate/base/testing'
import { silentLogger } from '@quorate/base'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { connectStore, openStore } from '../../src/index.ts'
import { remotePage } from '../../src/client/events/remote-pages.ts'
import { Transfer } from '../../src/client/events/transfer.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { sizable } from '../support/notes.ts'
import { inside } from '../support/inside.ts'

t.test(
  'a first read of 100 KB is one page in three slices, and a longer read begins with a small page',
  async (t) => {
    await using store = await openStore(sizable, { path: t.testdir(), history: 'permanent' })
    const node: Any = store
    async function firstPage(): Promise<{ events: number; requests: number }> {
      await inside(node).eventHistory.untilIndexed()
      let requests = 0
      const ask = (message: Uint8Array): Promise<Uint8Array> => {
        requests += 1
        return inside(node).answer(message)
      }
      const { read } = new Transfer({ ask, clock: manualClock(), logger: silentLogger, timeoutMs: 4_000 })
      const range = { after: 0, until: Infinity, limit: Infinity, waitMs: 0, isLinearizable: true }
      const claim = { taggers: new Map(), generation: 0, compared: 0 }
      const { entries } = await remotePage(
        read,
        { ...range, claim, query: [{ tags: [], typeIds: [] }] },
        undefined,
      )
      return { events: entries.length, requests }
    }
    await store.execute.say({ count: 20, bytes: 5_000 })
    t.same(await firstPage(), { events: 20, requests: 3 })
    await store.execute.say({ count: 20, bytes: 5_000 })
    t.same(await firstPage(), { events: 3, requests: 1 })
  },
)

t.test('a request without a claim is refused, and does not harm the index', async (t) => {
  await using store = await openStore(sizable, { path: t.testdir(), history: 'permanent' })
  await store.execute.say({ count: 1, bytes: 1 })
  const request = { query: [{ tags: [], typeIds: [] }], after: 0, until: Infinity, limit: 1, waitMs: 0 }
  await t.rejects(
    remotePage((message) => inside(store).answer(message), request, undefined),
    /has no claim/,
  )
  t.same((await store.status()).problems, [])
})

t.test('the slices of a read fit frames of 64 KiB', async (t) => {
  const network = memoryNetwork({ maxFrameBytes: 65_536 })
  const common = { peers: { 1: 'one' }, transport: network.transport('one'), logger: silentLogger }
  await using store = await openStore(sizable, { ...common, id: 1, path: t.testdir(), history: 'permanent' })
  await using client = connectStore(sizable, common)
  await store.execute.say({ count: 20, bytes: 5_000 })
  for (const read of ['first', 'second']) t.equal((await Array.fromAsync(client.events())).length, 20, read)
})
