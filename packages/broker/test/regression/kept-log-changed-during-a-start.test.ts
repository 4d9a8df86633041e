// A start reads many names in several turns. It then listed a kept log under a name that an operator had removed meanwhile.
import { silentLogger } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import t from 'tap'
import { keptLogs } from '../../src/records/failures/kept-logs.ts'
import { SetAsideLogs } from '../../src/records/failures/set-aside-logs.ts'
import { memoryPartitionStorage } from '../../src/index.ts'

t.test('a kept log can be removed or moved while the names are read', async (t) => {
  const [topicId, otherId] = ['a'.repeat(22), 'b'.repeat(22)]
  const storage = memoryPartitionStorage()
  for (let index = 0; index < 2_000; index++)
    await (await storage.open(`${topicId}-${index}${index < 2 ? '.kept-1' : ''}`)).close()
  const aside = new SetAsideLogs(storage)
  const kept = keptLogs(aside, silentLogger)
  await aside.load()
  const loading = aside.load()
  await afterOthers()
  await kept.remove(`${topicId}-0.kept-1`)
  await kept.move(`${topicId}-1.kept-1`, otherId)
  await loading
  t.strictSame(kept.list(), [{ name: `${otherId}-1.kept-1`, topicId: otherId, partitionId: 1 }])
})
