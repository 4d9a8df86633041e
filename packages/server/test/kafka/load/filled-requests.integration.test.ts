import t from 'tap'
import { fill } from '../fuzz/fill.ts'

t.test('requests that once exhausted a heap of 256 MiB are answered', async (t) => {
  const { requests, answered, problems } = await fill(
    /^(?:OffsetFetch v1 topics.partitionIndexes: distinct under|Produce v12 topicData.partitionData: repeated invalid)/,
  )
  t.same({ requests, answered, problems }, { requests: 8, answered: 8, problems: [] })
})
