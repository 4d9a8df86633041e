import t from 'tap'
import { describeGroupsApi, type DescribedGroup } from '../src/brokers/apis.ts'
import { type BrokerSource, consoleHandlers } from '../src/brokers/handlers.ts'

t.test('the description of a large group fits the frame limit, and says that it is partial', async (t) => {
  const offsets = Array.from({ length: 10_000 }, (_, partition) => ({
    topicId: 'A'.repeat(22),
    partition,
    offset: 1,
  }))
  const describe = async (maxFrameBytes: number | undefined): Promise<DescribedGroup> => {
    const source = {
      image: { clusterId: 'c', partitions: { rows: { has: () => true, of: () => [] } } },
      groups: { describe: async () => ({ state: 'Empty', members: [], offsets }) },
      maxFrameBytes,
    } as unknown as BrokerSource
    const { handler } = consoleHandlers(() => source).find(({ api }) => api.key === describeGroupsApi.key)!
    const request = { clusterId: 'c', body: { groupIds: ['g'], maxPartitions: 10_000 } }
    return ((await handler(request, undefined as never)) as DescribedGroup[])[0]!
  }
  t.match(await describe(undefined), { isPartial: false, partitions: { length: 10_000 } })
  t.match(await describe(256 * 1024), { isPartial: true, partitions: { length: 2_500 } })
})
