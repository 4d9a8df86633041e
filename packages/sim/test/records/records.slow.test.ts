import { encodeBatch } from '@quorate/kafka-protocol'
import t from 'tap'
import { CommittedRecords } from '../../src/records/committed-records.ts'
import { applications } from '../../src/runs/run.ts'
import { runScenario } from '../../src/scenario/scenario.ts'

const breaks = (rule: string) => ({ rule, message: /./ })

t.test('ISRs shrink while brokers cannot reach each other, and no record is lost', async (t) => {
  const { reach } = await runScenario(16, applications['records-between-brokers'])
  for (const name of ['batchesAcknowledged', 'batchesConsumed', 'isrsShrunk', 'isrsExpanded'] as const)
    t.ok(reach[name] > 0, name)
})

t.test('the checker reports changed, duplicated, reordered and lost records', async (t) => {
  const committed = new CommittedRecords('t-0', false)
  const learn = (offset: number, value: string) => () => committed.learn(offset, { key: 'k', value })
  learn(1, '7:1')()
  t.throws(learn(1, '8:0'), breaks('committed records do not change'))
  t.throws(learn(2, '7:1'), breaks('no record is duplicated'))
  t.throws(learn(2, '7:0'), breaks('records keep their order'))
  t.throws(() => committed.heldBy(101, 0, 2, []), breaks('no committed record is lost'))
  const batches = [encodeBatch([{ value: Buffer.from('7:2') }], { baseOffset: 2 })]
  const fetched = { batches, highWatermark: 3, lastStableOffset: 3, logStartOffset: 0, logEndOffset: 3 }
  t.throws(() => committed.consumed(1, fetched), breaks('no committed record is lost'))
})
