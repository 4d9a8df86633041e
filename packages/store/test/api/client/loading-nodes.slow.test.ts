import { errorCode, sleep } from '@quorate/base'
import t from 'tap'
import { runningSource } from '../../../src/api/inspect/running-source.ts'
import { backupStore, restoreStore } from '../../../src/index.ts'
import { clientSite, counted, threeVoters } from '../../support/client-site.ts'

type Site = Awaited<ReturnType<typeof threeVoters>>

/** What new clients and tools are told until `opening` ends: numbers of rows, or error codes. */
async function seenDuring(site: Site, peers: string[], opening: Promise<unknown>, follows = false) {
  const { clock, network, connect } = site
  const state = { isOpen: false }
  void opening.then(() => (state.isOpen = true))
  const inspect = async (): Promise<number[]> => {
    await using source = runningSource({ peers, clock, transport: network.transport('tool') })
    const request = { table: 'notes', key: [], limit: 100, allowStale: true }
    const [[table], { rows }] = await Promise.all([source.reads.tables(), source.reads.rows(request)])
    return [table!.rows, rows.length]
  }
  const firstChange = async (): Promise<number | undefined> => {
    for await (const { rows } of connect(peers).client.changes({ tables: ['notes'] }))
      return rows.notes.length
    return undefined
  }
  const seen: Promise<unknown>[] = []
  do {
    const calls = [connect(peers).client.read.count({}), inspect(), ...(follows ? [firstChange()] : [])]
    seen.push(...calls.map((call) => call.catch(errorCode)))
    await clock.advance(100)
  } while (!state.isOpen)
  return new Set((await clock.settle(Promise.all(seen))).flat())
}

t.test('a node that replays its log leaves reads to the others', async (t) => {
  const site = await threeVoters(t)
  await site.stop(2)
  const opening = site.open(2, { beforeRead: () => sleep(site.clock, 30) })
  t.same(await seenDuring(site, ['n2', 'n1'], opening), new Set([10]))
})

t.test('a node with a new disk serves no read until it has caught up', async (t) => {
  const site = await threeVoters(t)
  const { clock, network, connect } = site
  await site.stop(2)
  network.partition(['n2'], ['n1', 'n3'])
  await clock.settle(site.open(2, { isNewDisk: true }))
  t.same(await seenDuring(site, ['n2'], Promise.resolve()), new Set(['STORE_UNREACHABLE']))
  t.same(await seenDuring(site, ['n2', 'n1'], Promise.resolve()), new Set([10]))
  const { client } = connect(['n2'])
  t.match(await clock.settle(client.view(), 100), { nodeId: 2, offset: 0 }, 'a view does not wait')
  network.heal()
  await clock.advance(10_000)
  network.partition(['n2'], ['n1', 'n3'])
  t.equal(await clock.settle(client.read.count({}), 100), 10, 'it catches up only once')
})

t.test('the target of a restore serves no rows until it is complete', async (t) => {
  const site = await threeVoters(t)
  const { clock, nodes } = site
  const pieces: Uint8Array[] = []
  await clock.settle(backupStore(nodes[1], new WritableStream({ write: (piece) => void pieces.push(piece) })))
  const opening = site.open(4, {
    voters: [4],
    beforeWrite: () => sleep(clock, 150),
    open: (options) => restoreStore(counted, ReadableStream.from(pieces), options),
  })
  const seen = await seenDuring(site, ['n4'], opening, true)
  t.same(seen, new Set(['STORE_UNREACHABLE', 10]))
})

t.test('a restarted survivor without a quorum serves what it has', async (t) => {
  const { clock, connect, open, stop } = await threeVoters(t)
  for (const id of [3, 2, 1]) await stop(id)
  await clock.settle(open(3))
  t.equal(await clock.settle(connect(['n3']).client.read.count({}), 100), 10)
})

t.test('a read of a new quorum waits for its first election', async (t) => {
  const { clock, connect, open } = clientSite(t)
  await clock.settle(Promise.all([1, 2, 3].map((id) => open(id))))
  t.equal(await clock.settle(connect(['n1']).client.read.count({})), 0)
})
