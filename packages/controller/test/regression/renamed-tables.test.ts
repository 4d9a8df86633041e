// Virtual time.
import { silentLogger as logger, sleep, systemClock } from '@quorate/base'
import { openStore, table } from '@quorate/store'
import t from 'tap'
import { z } from 'zod'
import { controller } from '../../src/index.ts'

const { topics, partitions, brokers, ...rest } = controller
const renamed = { ...rest, indexes: topics, shards: partitions, servers: brokers }
const own = (id: number) => table(id, { id: z.int() }, { key: 'id' })

for (const [name, definition] of Object.entries({
  'are renamed': renamed,
  "have left their names to the application's": {
    ...renamed,
    topics: own(901),
    partitions: own(902),
    brokers: own(903),
  },
}))
  t.test(`the health check does not end a process whose controller tables ${name}`, async (t) => {
    await using store = await openStore(definition, { path: t.testdir(), logger })
    await sleep(systemClock, 3_000)
    t.same((await store.status()).problems, [])
  })
