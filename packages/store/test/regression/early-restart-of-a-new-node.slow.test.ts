// Virtual time.
import { rm } from 'node:fs/promises'
import { sleep, systemClock } from '@quorate/base'
import t, { type Test } from 'tap'
import { backupStore, exportStore, openStopped, recoverStore } from '../../src/index.ts'
import { diskSite } from '../support/disk-site.ts'

const voters = [1, 2, 3]
const rows = 20
const stale = { allowStale: true }
const empty = { code: 'STORE_NODE_EMPTY' }

/** Node 3 starts empty, and is cut off when it has its first rows. */
async function partlyLoaded(t: Test, start: string) {
  const site = diskSite(t, 5)
  const [first, , third] = await Promise.all(voters.map((id) => site.open(id, voters)))
  for (let id = 0; id < rows; id++) await first!.execute.put({ id, text: 'x'.repeat(20_000) })
  await third!.close()
  await rm(`${site.root}/3`, { recursive: true })
  const raft = { fetchMaxBytes: 30_000 }
  const reopen = () =>
    start === 'in memory' ? site.observe(3, [1, 2], { raft }) : site.open(3, voters, { start, raft })
  const cut = (): void => site.network.partition(['n3'], ['n1', 'n2'])
  const node = await reopen()
  while (node.image.notes.size === 0) await sleep(systemClock, 1)
  cut()
  return { ...site, node, reopen, cut }
}

for (const start of ['join', 'bootstrap'])
  t.test(`a node that was to ${start} serves nothing after a restart until it has caught up`, async (t) => {
    const { root, network, connect, node, reopen, cut } = await partlyLoaded(t, start)
    await t.rejects(backupStore(node, `${root}/backup`, stale), empty)
    await node.close()

    const restarted = await reopen()

    t.ok(restarted.image.notes.size > 0 && restarted.image.notes.size < rows, 'it has a part of the rows')
    t.equal(await connect('n3', 'n1').read.count({}), rows)
    await t.rejects(backupStore(restarted, `${root}/backup`, stale), empty)
    await t.rejects(exportStore(restarted, `${root}/rows`, stale), empty)
    network.heal()
    await sleep(systemClock, 8_000)
    cut()
    await restarted.close()
    const loaded = await reopen()
    t.equal(await connect('n3').read.count({}), rows, 'from then on it needs no leader')
    await t.resolves(backupStore(loaded, `${root}/backup`, stale))
  })

t.test('an observer in memory gives no backup until it has caught up', async (t) => {
  const { root, network, node } = await partlyLoaded(t, 'in memory')
  await t.rejects(backupStore(node, `${root}/backup`, stale), empty)
  network.heal()
  await sleep(systemClock, 8_000)
  await t.resolves(backupStore(node, `${root}/backup`, stale))
})

t.test('the offline tools warn of a directory that has never caught up', async (t) => {
  const { root, node } = await partlyLoaded(t, 'bootstrap')
  await node.close()
  const warnings = t.capture(process, 'emitWarning')
  await (await openStopped({}, { path: `${root}/3` })).close()
  await recoverStore({ path: `${root}/3`, reason: 'a test', acceptDataLoss: true })
  t.match(warnings.args(), [
    [/only a part/, empty],
    [/only a part/, empty],
  ])
})
