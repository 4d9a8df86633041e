// Virtual time.
// A voter near the leader won each election, and the store repeated the transfer with it.
import { setTimeout } from 'node:timers/promises'
import type { Transport } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { openStore } from '../../src/index.ts'
import { definition } from '../support/virtual-quorum.ts'

/** Node 3 is at a round trip of 70 ms from the others. */
function transports(): (host: string) => Transport {
  const near = memoryNetwork({ latencyMs: 0.5 })
  const far = memoryNetwork({ latencyMs: 35 })
  return (host) => ({
    connect: (address, options) =>
      ([host, address].includes('node-3') ? far : near).transport(host).connect(address, options),
    async listen(...args) {
      await far.transport(host).listen(...args)
      return near.transport(host).listen(...args)
    },
  })
}

for (const ids of [
  [1, 2, 3],
  [1, 2, 3, 4, 5],
])
  t.test(`a transfer from any of ${ids.length} voters causes one election`, async (t) => {
    t.teardown(() => Promise.all(nodes.map((node) => node.close())))
    const path = t.testdir()
    const peers = Object.fromEntries(ids.map((id) => [id, `node-${id}`]))
    const transportOf = transports()
    const nodes = await Promise.all(
      ids.map((id) =>
        openStore(definition, { id, peers, path: `${path}/${id}`, transport: transportOf(`node-${id}`) }),
      ),
    )
    await nodes[0]!.members.transferLeadership(1)
    for (const { members, execute } of nodes)
      for (const to of [3, 1]) {
        await execute.stamp({})
        const { term } = members.view()
        t.equal(await members.transferLeadership(to), to)
        await setTimeout(2_000)
        t.match(members.view(), { leaderId: to, term: term + 1 })
      }
  })
