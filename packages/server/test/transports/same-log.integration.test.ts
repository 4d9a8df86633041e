// Virtual time.
import { seededRandom } from '@quorate/base/testing'
import { command, openStore, refuse, table } from '@quorate/store'
import type { Transport } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import { tcp } from '@quorate/transport-tcp'
import t from 'tap'
import { z } from 'zod'
import { freeAddresses } from './six-nodes.ts'

const accounts = table(1, { id: z.int(), amount: z.int(), note: z.string() }, { key: 'id' })
const book = command({ accounts }, accounts.fields, (tx, entry) => {
  const amount = (tx.accounts.get(entry.id)?.amount ?? 0) + entry.amount
  return amount < 0 ? refuse('overdrawn') : tx.accounts.set({ ...entry, amount })
})

/** The log of each of three nodes after commands at any of them, some large, some refused, under changing leaders. */
async function logsOn(transport: Transport, path: string): Promise<readonly unknown[][]> {
  const random = seededRandom(7)
  const peers = await freeAddresses(3)
  const common = { peers, transport }
  const nodes = await Promise.all(
    [1, 2, 3].map((id) => openStore({ accounts, book }, { ...common, id, path: `${path}/${id}` })),
  )
  for (let step = 1; step <= 300; step += 1) {
    const note = String(step).repeat(random.chance(0.03) ? 50_000 : random.upTo(20))
    await random.pick(nodes).attempt.book({ id: random.upTo(20), amount: random.upTo(100) - 40, note })
    if (step % 100 === 50) await random.pick(nodes).members.transferLeadership()
  }
  const logs = await Promise.all(
    nodes.map(async (node) => {
      await node.barrier()
      const log = []
      for await (const { offset, record } of node.history()) log.push({ offset, record })
      return log
    }),
  )
  for (const node of nodes) await node.close()
  return logs
}

t.test('the same seeded workload commits the same log in memory and over TCP', async (t) => {
  const path = t.testdir()
  const [first = [], ...others] = [
    ...(await logsOn(memoryNetwork().transport(), `${path}/memory`)),
    ...(await logsOn(tcp(), `${path}/tcp`)),
  ]
  t.ok(first.length > 200 && first.length < 300, `${first.length} records`)
  for (const log of others) t.strictSame(log, first)
})
