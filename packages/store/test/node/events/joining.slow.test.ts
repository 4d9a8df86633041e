// Virtual time.
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { randomBytes } from 'node:crypto'
import { eventually, until } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, event, migration, openStore, table } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { centsOf, ledger, range } from '../../support/ledger.ts'
import { captureWarnings } from '../../support/warnings.ts'
import { collect } from '../metrics/collect.ts'
import { inside } from '../../support/inside.ts'

/** Three nodes with permanent history. */
async function cluster(t: Test, first: Any, shared: object = {}) {
  const [network, path, peers] = [memoryNetwork(), t.testdir(), { 1: 'one', 2: 'two', 3: 'three' }]
  const nodes: Any[] = []
  t.teardown(() => Promise.all(nodes.map((node) => node.close())))
  const open = async (id: number, definition: Any, more: object = {}) => {
    await nodes[id - 1]?.close()
    const options = {
      history: 'permanent',
      ...shared,
      ...more,
    } as const
    const transport = network.transport(`node ${id}`)
    return (nodes[id - 1] = await openStore(definition, {
      id,
      peers,
      path: `${path}/${id}`,
      transport,
      ...options,
    }))
  }
  const replaceDisk = async (id: number, definition: Any) => {
    await nodes[id - 1]!.close()
    rmSync(`${path}/${id}`, { recursive: true })
    const node = await open(id, definition, { start: 'join' })
    await node.members.join()
    await node.barrier()
    return node
  }
  const snapshot = async (some = nodes) => {
    for (const node of some) await node.barrier().then(() => node.snapshot())
  }
  await Promise.all([1, 2, 3].map((id) => open(id, first)))
  await nodes[0]!.events()[Symbol.asyncIterator]().next()
  return { path, nodes, open, replaceDisk, snapshot }
}

/** An application whose event fills a table. */
function application(fields: z.ZodRawShape, rowOf: (v: string | undefined) => object, options: object = {}) {
  const rows = table(1, { id: z.int(), ...fields }, { key: 'id', ...options })
  const input = { id: z.int(), v: z.string().optional() }
  const Written = event(2, input).changes({ rows }, (tx, { id, v }) => tx.rows.set({ id, ...rowOf(v) }))
  return { rows, Written, write: command({ Written }, input, (tx, data) => tx.Written(data)) }
}

const optional = { v: z.string().optional() }
const first = application(optional, (v) => ({ v }))
const toInteger = migration({ id: z.int(), ...optional }, ({ id, v }) => ({ id, v: Number(v) }))
const plainRows = (fields: z.ZodRawShape) => {
  const rows = table(1, { id: z.int(), ...fields }, { key: 'id' })
  return { rows, write: command({ rows }, rows.fields, (tx, row) => tx.rows.set(row)) }
}
const upgrades = {
  'a narrower table': [plainRows(optional), plainRows({ v: z.string() })],
  'an event that fills a new column': [
    first,
    application({ ...optional, more: z.int().default(0) }, (v) => ({ v, more: 1 })),
  ],
  'a migration that an old value does not fit': [
    first,
    application({ v: z.int() }, (v) => ({ v: Number(v) }), { migrations: [toInteger] }),
  ],
}

for (const [name, [before, after]] of Object.entries(upgrades))
  t.test(`a replaced disk joins after ${name}`, async (t) => {
    const { nodes, open, replaceDisk, snapshot } = await cluster(t, before)
    await nodes[0]!.execute.write({ id: 1 })
    await nodes[0]!.execute.write({ id: 1, v: '5' })
    await snapshot()
    for (const id of [1, 2, 3]) await (await open(id, after)).barrier()
    for (const id of [3, 1, 2]) await replaceDisk(id, after)
    await nodes[2]!.execute.write({ id: 2, v: '6' })
    for (const node of nodes) {
      await node.barrier()
      t.same([inside(node).stateHash, node.image.rows.size], [inside(nodes[2]).stateHash, 2])
      t.equal((await Array.fromAsync(node.events())).length, 'Written' in after! ? 3 : 0)
    }
  })

t.test('a follower that was away for long needs no more from its definition than a restart', async (t) => {
  const [before, after] = upgrades['a narrower table']
  const { nodes, open, snapshot } = await cluster(t, before)
  await nodes[2]!.close()
  await nodes[0]!.execute.write({ id: 1 })
  await nodes[0]!.execute.write({ id: 1, v: '5' })
  await snapshot(nodes.slice(0, 2))
  await (await open(3, after)).barrier()
  t.same(nodes[2]!.image.rows.get(1), { id: 1, v: '5' })
})

t.test('a node that joined serves old records and changes', async (t) => {
  const { nodes, replaceDisk, snapshot } = await cluster(t, ledger)
  for (const cents of range(0, 4))
    await nodes[0]!.execute.deposit({ account: 'ann', cents }).then(() => snapshot())
  const node = await replaceDisk(3, ledger)
  t.same(await centsOf(node.events()), range(0, 4))
  t.equal((await Array.fromAsync(node.history())).length, 4)
  for await (const { reset, records } of node.changes({ after: 1 })) {
    t.same([reset, records?.length], [false, 3])
    break
  }
})

/** Flips a bit in the middle of the oldest large table of a log. */
function damage(directory: string): void {
  const [name] = readdirSync(directory)
    .filter((file) => file.endsWith('.ldb') && statSync(`${directory}/${file}`).size > 1e5)
    .toSorted()
  const bytes = readFileSync(`${directory}/${name}`)
  bytes[bytes.length >> 1]! ^= 1
  writeFileSync(`${directory}/${name}`, bytes)
}

t.test('the scrub reports damage in the old log, and a damaged leader hands over', async (t) => {
  const warnings = captureWarnings(t)
  const { path, nodes, open, replaceDisk, snapshot } = await cluster(t, ledger)
  for (const cents of range(0, 10))
    await nodes[0]!.execute.deposit({ account: 'ann', cents, note: randomBytes(20_000).toString('hex') })
  await snapshot()
  // A start writes the log into a table.
  const { metrics, gauges } = collect()
  await (await open(1, ledger, { metrics, scrubBytesPerSecond: 1_000_000 })).barrier()
  const isLeader = () =>
    nodes[0]!.members.view().members.some(({ id, isLeader }: Any) => id === 1 && isLeader)
  await eventually(
    'node 1 leads',
    () => isLeader() || nodes[0]!.members.transferLeadership(1).then(() => true),
  )
  damage(`${path}/1/log/leveldb`)
  await until(() => gauges.store_log_damaged === 1)
  t.match(warnings, [{ code: 'STORE_LOG_DAMAGED' }])
  await until(() => !isLeader())
  t.same(await centsOf((await replaceDisk(3, ledger)).events()), range(0, 10))

  t.comment('an intact log is verified at the given rate')
  const beganMs = performance.now()
  const intact = collect()
  await open(2, ledger, { metrics: intact.metrics, scrubBytesPerSecond: 1_000_000 })
  await until(() => (intact.totals.store_scrubbed_bytes ?? 0) > 600_000)
  t.ok(performance.now() - beganMs > 1_200)
  t.equal(intact.gauges.store_log_damaged, 0)
})
