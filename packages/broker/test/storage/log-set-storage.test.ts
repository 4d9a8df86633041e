import { silentLogger } from '@quorate/base'
import { createLogSet } from '@quorate/log'
import t from 'tap'
import { openLogSetStorage } from '../../src/records/storage/level/log-set-storage.ts'

t.test(
  'a storage of version 1 takes a write that may use the reserve, which its log does not know',
  async (t) => {
    const path = t.testdir()
    await createLogSet({ path })
    const measure = async () => ({ freeBytes: 2 ** 30, totalBytes: 2 ** 30 })
    const storage = await openLogSetStorage({ path, minFreeBytes: 0, measure, logger: silentLogger })
    t.teardown(() => storage.close())
    const log = await storage.open('orders-0')
    const batch = {
      baseOffset: 0,
      count: 1,
      epoch: 0,
      timestampMs: 0,
      attributes: 0,
      payload: Buffer.from('a'),
    }
    await log.write({ batches: [batch], usesReserve: true })
    t.equal(log.endOffset, 1)
  },
)
