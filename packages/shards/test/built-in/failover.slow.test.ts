// Virtual time.
import t from 'tap'
import { msOf } from '../support/cluster.ts'
import { counters, Service } from './service.ts'

for (const watchesPeers of [undefined, false])
  t.test(`with watchesPeers ${watchesPeers}, a killed server of a definition is replaced`, async (t) => {
    const service = await Service.of(t, counters, { server: { watchesPeers } })
    const client = service.typed(counters)
    await client.execute.add('k')
    await service.kill(service.partition.leader)
    const tookMs = await msOf(() => client.execute.add('k'))
    t.equal(tookMs < 500, watchesPeers === undefined, `${tookMs} ms`)
    t.equal(await client.read.count('k'), 2)
  })
