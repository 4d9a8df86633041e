import { controller } from '@quorate/controller'
import { StoreError } from '@quorate/store'
import { engineOf } from '@quorate/store/internal'
import t from 'tap'
import { doubtReplicas } from '../../src/records/failures/discarded-write.ts'

const topicId = 'AAAAAAAAAAAAAAAAAAAAAw'
const broker = { brokerEpoch: 7, features: [{ name: 'quorate.log.comparison', maxSupportedVersion: 2 }] }
const image = {
  brokers: { get: () => broker },
  partitions: { get: () => ({ topicId, partitionId: 0, replicas: [1, 2] }) },
}

function reportTo(code: StoreError['code']): Promise<boolean> {
  const execute = { doubtReplicas: () => Promise.reject(new StoreError(code, 'refused')) }
  return doubtReplicas({ execute, image } as never, 1, new Map([[`${topicId}-0`, 3]]))
}

t.test('if an authorization denies the command, the whole restart is unclean', async (t) => {
  t.equal(await reportTo('STORE_NOT_AUTHORIZED'), false)
  await t.rejects(reportTo('STORE_NO_LEADER'), { code: 'STORE_NO_LEADER' })
})

t.test('the requests of level 2 of the log comparison keep their bytes', async (t) => {
  const engine = engineOf(controller)
  const hexOf = (command: string, input: object): string =>
    Buffer.from(engine.encodeInput(command, { brokerId: 1, brokerEpoch: 7, ...input })).toString('hex')
  const partition = { topicId: 't', partitionId: 0 }
  const log = { ...partition, leaderEpoch: 2, lastEpoch: 1, endOffset: 5, discardedEndOffset: 6 }
  t.equal(hexOf('doubtReplicas', { partitions: [partition] }), '9301079192a17400')
  t.equal(hexOf('reportLogEnds', { logs: [log] }), '9301079197a17400020105c206')
})
