// Virtual time.
import { openStore, type StoreStatus } from '@quorate/store'
import { until } from '@quorate/testkit'
import t from 'tap'
import { openMonitor } from '../../src/index.ts'
import { storeActions } from '../../src/store/actions.ts'
import { problemRows } from '../../src/store/problem-rows.ts'
import { common, definition } from '../notes.ts'

t.test('a removed consumer leaves no series, and a closed one keeps them', async (t) => {
  await using monitor = await openMonitor({ port: 0, host: '127.0.0.1' })
  await using store = await openStore(definition, { ...common, path: t.testdir(), monitor })
  const scrape = async () => (await fetch(`http://${monitor.address}/metrics`)).text()
  await store.execute.tick({ from: 0, count: 1 })
  for (const end of ['remove', 'close'] as const) {
    const consumer = await store.consume(end, { types: ['Ticked'] }, () => {})
    await until(async () => (await scrape()).includes(`duration_ms_count{consumer="${end}"`))
    await consumer[end]()
  }
  const text = await scrape()
  t.notOk(text.includes('consumer="remove"'))
  t.ok(text.includes('duration_ms_count{consumer="close"'))
})

t.test('the overview has one row for a problem that several nodes report', async (t) => {
  const rows = problemRows([
    { nodeId: 1, sinceMs: 5, code: 'STORE_VOTER_AWAY', message: 'does not fetch', details: { nodeId: 3 } },
    { nodeId: 2, sinceMs: 4, code: 'STORE_VOTER_AWAY', message: 'does not respond', details: { nodeId: 3 } },
    { nodeId: 2, sinceMs: 6, code: 'STORE_VOTER_AWAY', message: 'does not respond', details: { nodeId: 4 } },
    { nodeId: 1, sinceMs: 7, code: 'STORE_NO_LEADER', message: 'node 1 has no leader', details: {} },
    { nodeId: 2, sinceMs: 7, code: 'STORE_NO_LEADER', message: 'node 2 has no leader', details: {} },
    { nodeId: 1, sinceMs: 8, code: 'STORE_FAILED', message: 'one reason', details: {} },
    { nodeId: 2, sinceMs: 9, code: 'STORE_FAILED', message: 'another reason', details: {} },
  ])
  t.strictSame(
    rows.map(({ nodeIds, sinceMs }) => `${nodeIds.join()} since ${sinceMs}`),
    ['1,2 since 4', '2 since 6', '1,2 since 7', '1 since 8', '2 since 9'],
  )
})

function commandsWith(running: number, away = [3]): string {
  const members = [1, 2, 3].map((id) => ({ id, isVoter: true, offset: id <= running ? 1 : undefined }))
  const problems = away.map((nodeId) => ({ code: 'STORE_VOTER_AWAY', details: { nodeId } }))
  return storeActions(
    { members, problems: [...problems, { code: 'STORE_NO_LEADER' }] } as unknown as StoreStatus,
    undefined,
  )
    .map(({ command }) => command)
    .join('\n')
}

t.test('without a majority, the overview offers a recovery instead of the removal of a voter', async (t) => {
  t.match(commandsWith(2), 'remove-voter 3')
  t.notMatch(commandsWith(2), 'store recover')
  t.notMatch(commandsWith(2, []), 'remove-voter', 'a voter that only restarts')
  t.match(commandsWith(1), 'store recover')
  t.notMatch(commandsWith(1), /remove-voter|accept-data-loss/)
})
