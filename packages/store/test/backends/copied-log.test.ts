// Virtual time.
import { type Logger, silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import type { Transport } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, connectStore, openStore, type SharedLog, sharedOrdering, table } from '../../src/index.ts'
import { isGuestEntryId } from '../../src/backends/shared/entry-id.ts'
import { encodeStatusQuestion } from '../../src/protocol/messages/status-message.ts'
import { SharedTable } from '../support/shared-table.ts'

const counts = table(1, { name: z.string(), count: z.int() }, { key: 'name' })
const add = command({ counts }, { name: z.string() }, (tx, { name }) => {
  const count = (tx.counts.get(name)?.count ?? 0) + 1
  tx.counts.set({ name, count })
  return count
})
const definition = { counts, add }

const newTable = (): SharedTable => new SharedTable(() => 0.5)

function copyInto(copy: SharedTable, original: SharedTable): SharedTable {
  return Object.assign(copy, { entries: [...original.entries], snapshot: original.snapshot })
}

/** A running original. Its clock stands still, so it appends no heartbeat, and no node takes over after a timeout. */
async function production(t: Test) {
  const network = memoryNetwork()
  const clock = manualClock()
  const warnings: string[] = []
  const logger: Logger = { ...silentLogger, warn: (_, message) => void warnings.push(message ?? '') }
  const open = async (name: string, log: SharedLog, transport: Transport = network.transport(name)) => {
    const ordering = sharedOrdering(log, { listen: name, transport, clock, logger })
    const store = await openStore(definition, { log: ordering, logger: silentLogger })
    t.teardown(() => store.close())
    return Object.assign(store, { ordering })
  }
  const original = newTable()
  const leader = await open('production', original.log())
  await leader.execute.add({ name: 'production' })
  return { network, clock, warnings, open, original, leader }
}

t.test('the first command on a copy commits in the copy, and appends nothing to the original', async (t) => {
  const { open, original, warnings } = await production(t)
  const before = [...original.entries]
  const staging = await open('staging', copyInto(newTable(), original).log())
  t.equal(await staging.execute.add({ name: 'production' }), 2)
  t.same(original.entries, before)
  t.match(warnings, [/this one is a copy/])
})

t.test('a copy sends no other request to the original either', async (t) => {
  const { open, original, leader } = await production(t)
  const { ordering } = await open('staging', copyInto(newTable(), original).log())
  await t.rejects(ordering.ask(leader.ordering.nodeId, encodeStatusQuestion()), /another log/)
})

t.test('a copy is recognized when the original has another entry in the place of its mark', async (t) => {
  const { open, original, leader } = await production(t)
  const staging = await open('staging', copyInto(newTable(), original).log())
  const follower = await open('follower', original.log())
  await follower.execute.add({ name: 'production' })
  await staging.execute.add({ name: 'staging' })
  await leader.barrier()
  t.same([...leader.image.counts], [{ name: 'production', count: 2 }])
})

t.test("a copy that has received the original's later entries still commits in itself", async (t) => {
  const { open, original, leader } = await production(t)
  const copy = copyInto(newTable(), original)
  const staging = await open('staging', copy.log())
  await leader.execute.add({ name: 'production' })
  copyInto(copy, original)
  await staging.barrier()
  t.equal(await staging.execute.add({ name: 'production' }), 3)
  await leader.barrier()
  t.equal(leader.image.counts.get('production')?.count, 2)
})

t.test('a node whose copy is replaced by a compacted log verifies the leader again', async (t) => {
  const { open, original, leader } = await production(t)
  const copy = copyInto(newTable(), original)
  const stagingLeader = await open('staging', copy.log())
  await stagingLeader.execute.add({ name: 'staging' })
  const staging = await open('staging-2', copy.log())
  await staging.execute.add({ name: 'staging' })
  while (original.entries[0]!.number <= copy.entries.length + 1) {
    await leader.execute.add({ name: 'production' })
    await leader.snapshot()
  }
  const before = [...original.entries]
  copyInto(copy, original)
  await Promise.all([staging.barrier(), stagingLeader.barrier()])
  t.equal(await staging.execute.add({ name: 'staging' }), 1)
  t.same(original.entries, before)
})

t.test("an entry from a caller's transaction on the copy does not vouch for the leader", async (t) => {
  const { open, original, network } = await production(t)
  const before = [...original.entries]
  const copy = copyInto(newTable(), original)
  const log = copy.log()
  log.appendWithin = (_transaction, after, entry) => log.append(after, entry)
  const route = Promise.withResolvers<void>()
  const direct = network.transport('staging')
  const staging = await open('staging', log, {
    listen: (...request) => direct.listen(...request),
    connect: (...request) => route.promise.then(() => direct.connect(...request)),
  })
  const adding = staging.execute.add({ name: 'staging' })
  await until(() => copy.entries.length > before.length)
  await staging.within({}).execute.add({ name: 'staging' })
  await staging.barrier()
  route.resolve()
  t.equal(await adding, 2)
  t.same(original.entries, before)
})

t.test("a client of a copy does not learn the original's leader", async (t) => {
  const { open, original, network } = await production(t)
  const before = [...original.entries]
  const staging = await open('staging', copyInto(newTable(), original).log())
  await using client = connectStore(definition, {
    peers: ['staging'],
    transport: network.transport('client'),
  })
  await client.execute.add({ name: 'staging' })
  t.equal(staging.image.counts.get('staging')?.count, 1)
  t.same(original.entries, before)
})

t.test(
  'a follower and its client reach the leader after one mark, without a timer or a new term',
  async (t) => {
    const { open, original, network, warnings } = await production(t)
    const { length } = original.entries
    const follower = await open('follower', original.log())
    await using client = connectStore(definition, {
      peers: ['follower'],
      transport: network.transport('client'),
    })
    for (const caller of [client, follower, client, follower]) await caller.execute.add({ name: 'a' })
    t.equal(original.entries.length, length + 1 + 4)
    t.same(warnings, [])
  },
)

t.test('a busy leader pauses for the mark of a distant follower', async (t) => {
  const { open, original, leader } = await production(t)
  const log = original.log()
  const append = log.append.bind(log)
  log.append = async (...entry) => {
    for (let turns = 0; turns < 50; turns++) await new Promise(setImmediate)
    return append(...entry)
  }
  const follower = await open('follower', log)
  const load = new AbortController()
  const writers = Array.from({ length: 4 }, async () => {
    while (!load.signal.aborted) await leader.execute.add({ name: 'load' })
  })
  t.equal(await follower.execute.add({ name: 'a' }).finally(() => load.abort()), 1)
  await Promise.all(writers)
})

t.test("a mark that waits for callers' transactions is no reason to take over", async (t) => {
  const { open, original, leader, clock } = await production(t)
  const log = original.log()
  const append = log.append.bind(log)
  log.append = async (after, entry) => !isGuestEntryId(entry.id) && append(after, entry)
  const follower = await open('follower', log)
  const caller = await open('caller', { ...original.log(), appendWithin: (_, ...entry) => append(...entry) })
  const refused = t.rejects(follower.ordering.ask(leader.ordering.nodeId, encodeStatusQuestion()))
  const { length } = original.entries
  for (let count = 0; count < 10; count++) {
    await caller.within({}).execute.add({ name: 'a' })
    for (const store of [leader, follower, caller]) await store.barrier()
    await clock.advance(400)
  }
  await refused
  t.equal(original.entries.length, length + 10)
})
