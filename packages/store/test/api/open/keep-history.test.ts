// Virtual time.
import { createLog, openLog } from '@quorate/log'
import t from 'tap'
import { openStore } from '../../../src/index.ts'
import { startOfLast } from '../../../src/api/open/keep-history.ts'
import { threePlaces } from '../../programs/everywhere.ts'
import { ledger } from '../../support/ledger.ts'

const money = { account: 'ann', cents: 1 }

t.test('the last bytes of a log start at a segment', async (t) => {
  const path = `${t.testdir()}/log`
  await createLog({ path })
  await using log = await openLog({ path, segmentBytes: 10_000 })
  for (let count = 0; count < 100; count++) await log.append([{ payload: new Uint8Array(2_000) }])
  await log.deleteBefore(startOfLast(log, 50_000))
  const bytes = log.segments.reduce((sum, segment) => sum + segment.bytes, 0)
  t.ok(bytes >= 50_000 && bytes < 70_000, `${bytes} bytes`)
  t.equal(startOfLast(log, Infinity), log.startOffset)
})

t.test('a node that joins or lags receives the log that the leader retains', async (t) => {
  const { path, peers } = await threePlaces(t)
  const keepHistoryBytes = 1e12
  await using one = await openStore(ledger, {
    path: `${path}/1`,
    id: 1,
    peers: { 1: peers[1] },
    keepHistoryBytes,
  })
  const write = async () => {
    for (let count = 0; count < 4; count++) await one.execute.deposit(money).then(() => one.snapshot())
  }
  for (const expected of [4, 8]) {
    await write()
    await using two = await openStore(ledger, {
      path: `${path}/2`,
      id: 2,
      peers,
      start: 'join',
      keepHistoryBytes,
    })
    await two.barrier()
    t.equal((await Array.fromAsync(two.history())).length, expected)
  }
})
