// Virtual time.
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { restoreStore } from '../../src/index.ts'
import { contentsOf, MemoryBucket } from '../support/archiving.ts'
import { people } from '../support/people.ts'
import { delayHistory } from '../support/slow-history.ts'
import { threeNodes } from '../support/three-nodes.ts'

async function closeAtOnce(t: Test, delayMs: number) {
  delayHistory(t, delayMs)
  const { open, node, logged, peers } = await threeNodes(t)
  const bucket = new MemoryBucket()
  const options = { history: 'permanent', archive: { bucket }, peers: { 1: peers[1], 2: peers[2] } }
  await Promise.all([open(1, people, options), open(2, people, options)])
  const leaderId = () => node(1).members.view().leaderId
  await until(() => leaderId() !== undefined)
  const leader = node(leaderId())
  await leader.execute.note({ user: 'ann', text: 'event' })
  await leader.execute.describe({ user: 'ann', text: 'row' })
  await leader.close()
  await using restored = await restoreStore(people, { bucket }, { path: `${t.testdirName}/restored` })
  const { events, rows } = await contentsOf(restored)
  const warnings = logged.filter(({ message }) => /archiv/.test(message)).map(({ code }) => code)
  return { events: events.length, rows: rows.length, warnings }
}

t.test('a closing leader waits for a requested history, and archives its events', async (t) => {
  t.same(await closeAtOnce(t, 1_000), { events: 1, rows: 1, warnings: [] })
})

t.test('it archives the rows with a warning if the history takes too long', async (t) => {
  t.same(await closeAtOnce(t, 30_000), { events: 0, rows: 1, warnings: ['STORE_ARCHIVE_STALLED'] })
})
