// Virtual time.
import { cp } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { systemClock } from '@quorate/base'
import { openMemoryLog } from '@quorate/log/memory'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { setRecoveryMarker } from '../../../src/api/open/recovery-marker.ts'
import {
  advanceStore,
  openStore,
  recoverStore,
  restoreStore,
  sharedOrdering,
  type Store,
} from '../../../src/index.ts'
import { localOrdering } from '../../../src/backends/local/local-ordering.ts'
import { bank, bytesOf, openBank } from '../../support/bank.ts'
import { SharedTable } from '../../support/shared-table.ts'

const source = await openBank(20_000)
const bytes = await bytesOf(source)
await source.close()
const backup = (): Readable => Readable.from([bytes])

async function isReset(store: Store<typeof bank>, after: number): Promise<boolean | undefined> {
  for await (const { reset } of store.changes({ after })) return reset
  return undefined
}

t.test('a backup is restored to a directory and to a shared log, each time at a higher offset', async (t) => {
  const path = t.testdir()
  const shared = new SharedTable(() => 0.5)
  let issued = source.offset
  for (const place of [() => ({ path }), () => ({ log: sharedOrdering(shared.log()) })]) {
    const restored = await restoreStore(bank, backup(), place())
    const { restoredAt } = restored
    t.ok(restored.offset > issued + 1_000)
    t.equal(restoredAt, restored.offset)
    t.equal(await isReset(restored, source.offset), true)
    await restored.execute.transfer({ from: 0, to: 1 })
    await restored.snapshot()
    issued = restored.offset
    await restored.close()

    await t.rejects(restoreStore(bank, backup(), place()), {
      code: 'STORE_RESTORE_FAILED',
      message: /already holds/,
    })
    await using reopened = await openStore(bank, place())
    t.match(reopened, { offset: issued, restoredAt, image: { accounts: { size: 20_000 } } })
    t.equal(reopened.image.accounts.get(1)?.balance, 1)
  }
})

t.test('a backup is restored to a quorum of one, which other nodes join', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const peers = { 4: 'four', 5: 'five' }
  const member = (id: 4 | 5) => ({
    path: `${path}/${id}`,
    id,
    peers,
    transport: network.transport(peers[id]),
  })
  await t.rejects(restoreStore(bank, backup(), member(4)), { message: /`peers` must name this node alone/ })
  await using four = await restoreStore(bank, backup(), { ...member(4), peers: { 4: 'four' } })
  await using five = await openStore(bank, { ...member(5), start: 'join' })
  await five.members.join()
  await five.execute.transfer({ from: 0, to: 1 })
  t.match(five, { restoredAt: four.restoredAt, image: { accounts: { size: 20_000 } } })
})

t.test('an interrupted restore never opens as an empty store, and can be repeated', async (t) => {
  const log = await openMemoryLog()
  const failing = localOrdering({ log })
  const append = failing.append.bind(failing)
  let left = 2
  failing.append = (batch) => left-- > 0 && append(batch)
  await t.rejects(restoreStore(bank, backup(), { log: failing }), { code: 'STORE_RESTORE_FAILED' })
  await log.write({ hardState: { epoch: 1 } })

  await t.rejects(openStore(bank, { log: localOrdering({ log }) }), { code: 'STORE_RESTORE_INCOMPLETE' })
  await t.rejects(advanceStore(bank, { log: localOrdering({ log }) }), { code: 'STORE_RESTORE_INCOMPLETE' })
  await (await restoreStore(bank, backup(), { log: localOrdering({ log }) })).close()
  await using store = await openStore(bank, { log: localOrdering({ log }) })
  t.equal(store.image.accounts.size, 20_000)
})

t.test('advanceStore moves a rolled-back backend past the offsets that were lost', async (t) => {
  const shared = new SharedTable(() => 0.5)
  const place = () => ({ log: sharedOrdering(shared.log()) })
  const first = await openStore(bank, place())
  await first.execute.open({ count: 2 })
  await first.close()

  const offset = await advanceStore(bank, place())
  t.ok(offset > (Date.now() - 60_000) * 1_000)
  const slow = { ...systemClock, wallTime: () => 0 }
  t.equal(await advanceStore(bank, { ...place(), clock: slow }, { minOffset: 2 * offset }), 2 * offset)
  await t.rejects(advanceStore(bank, place(), { minOffset: 2 ** 53 }), TypeError)

  await using store = await openStore(bank, place())
  await store.execute.transfer({ from: 0, to: 1 })
  t.equal(store.offset, 2 * offset + 2)
  await t.rejects(Readable.from(store.history()).toArray(), {
    code: 'STORE_HISTORY_GONE',
    details: { offset: 2 * offset },
  })
  const past = await Readable.from(store.history({ after: 2 * offset })).toArray()
  t.same(
    past.map((record: { offset: number }) => record.offset - 2 * offset),
    [1, 2],
  )
})

t.test('a recovery moves the offset past what the lost majority had, once', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const peers = { 1: 'one', 2: 'two', 3: 'three' }
  const open = (id: 1 | 2 | 3, directory = `${path}/${id}`) =>
    openStore(bank, { path: directory, id, peers, transport: network.transport(peers[id]) })
  const [one, two, three] = await Promise.all([open(1), open(2), open(3)])
  await one.execute.open({ count: 2 })
  await one.execute.transfer({ from: 0, to: 1 })
  await one.close()
  await two.execute.open({ count: 100 })
  for (const node of [two, three]) await node.close()

  await cp(`${path}/1`, `${path}/crashed`, { recursive: true })
  await setRecoveryMarker(`${path}/crashed`, true)
  const unrecovered = await open(1, `${path}/crashed`)
  t.equal(unrecovered.restoredAt, 0, 'a marker without a recovery changes nothing')
  await unrecovered.close()

  await recoverStore({ path: `${path}/1`, reason: 'two disks are lost', acceptDataLoss: true })
  await t.rejects(recoverStore({ path: `${path}/1`, reason: 'again', acceptDataLoss: true }))
  const recovered = await open(1)
  t.ok(recovered.offset > two.offset)
  t.same(
    [...recovered.image.accounts].map(({ balance }) => balance),
    [-1, 1],
  )
  t.equal(await isReset(recovered, two.offset), true)
  await recovered.close()
  await using reopened = await openStore(bank, { path: `${path}/1` })
  t.equal(reopened.offset, recovered.offset)
})
