// Virtual time.
import { silentLogger, systemClock } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import { rpcClient } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { sharedOrdering } from '../../src/backends/shared/shared-ordering.ts'
import { executeApi, unknownCluster } from '../../src/protocol/command-api.ts'
import { decodeLeader, encodeLeaderQuestion } from '../../src/protocol/messages/leader-message.ts'
import { openTally } from '../support/open-tally.ts'
import { SharedTable } from '../support/shared-table.ts'

const reliable = (): number => 0.5
const listen = '127.0.0.1:0'

t.test('one leader executes the commands of all nodes that can reach it', async (t) => {
  const [table, network] = [new SharedTable(reliable), memoryNetwork()]
  const open = (name: string) => {
    // As where a process listens on a port of its own, and is reached by another.
    const options = { listen: name, address: name, transport: network.transport(name) }
    return openTally(sharedOrdering(table.log(), options))
  }
  const nodes = await Promise.all(['one', 'two', 'three'].map(open))
  for (const node of nodes) await node.execute.add({ name: 'a' })
  const { length } = table.entries
  for (let count = 0; count < 20; count++)
    await Promise.all(nodes.map((node) => node.execute.add({ name: 'a' })))
  t.equal(nodes[0]?.image['a'], 63)
  t.ok(table.entries.length <= length + 60, 'nobody took over meanwhile')
  for (const node of nodes) await node.close()
})

t.test('a node that cannot reach the leader takes over without duplicating commands', async (t) => {
  const table = new SharedTable(reliable)
  // Nobody listens where it says it does.
  const first = await openTally(sharedOrdering(table.log(), { listen, address: '127.0.0.1:1' }))
  await first.execute.add({ name: 'a' })
  const second = await openTally(sharedOrdering(table.log(), { listen }))
  await Promise.all([first, second].map((node) => node.execute.add({ name: 'a' })))
  await first.barrier()
  t.same(first.image, { a: 3 })
  for (const node of [first, second]) await node.close()
})

t.test('a closing leader resigns at once', async (t) => {
  const table = new SharedTable(reliable)
  const clock = manualClock()
  const first = await openTally(sharedOrdering(table.log(), { listen, clock }))
  const second = await openTally(sharedOrdering(table.log(), { listen, clock }))
  await first.execute.add({ name: 'a' })
  await first.close()
  t.equal(await second.execute.add({ name: 'a' }), 2)
  await second.close()
})

t.test('a silent leader is replaced even without commands', async (t) => {
  const table = new SharedTable(reliable)
  const clock = manualClock()
  const dead = table.log()
  const first = await openTally(sharedOrdering(dead, { clock: systemClock }))
  await first.execute.add({ name: 'a' })
  dead.append = () => new Promise(() => undefined)
  const seen = { isOwn: false }
  const second = sharedOrdering(table.log(), { clock })
  await second.follow({
    apply: () => undefined,
    leadership: ({ isOwn }) => void (seen.isOwn = isOwn),
    snapshot: async function* () {},
    snapshotMade: () => undefined,
    load: async () => undefined,
  })
  await clock.advance(2_000)
  t.notOk(seen.isOwn, 'it may be there yet')
  for (let looks = 0; looks < 10 && !seen.isOwn; looks++) {
    await clock.advance(500)
    for (let turns = 0; turns < 20; turns++) await new Promise(setImmediate)
  }
  t.ok(seen.isOwn)
  await Promise.all([clock.advance(2_000), second.close()])
  await first.close()
})

t.test('a node stops without writing when the history is replaced', async (t) => {
  const table = new SharedTable(reliable)
  const node = await openTally(sharedOrdering(table.log()))
  for (let count = 0; count < 5; count++) await node.execute.add({ name: 'a' })
  // A copy that lagged takes the place of the table, and others go on with it.
  const lost = table.entries.splice(-2)
  for (const { number } of lost) table.entries.push({ number, id: number, bytes: new Uint8Array([1, 0, 0]) })
  const { length } = table.entries
  const deciding = node.execute.add({ name: 'a' })
  t.match(await node.failed, { code: 'STORE_HISTORY_REPLACED' })
  await t.rejects(deciding)
  t.equal(table.entries.length, length)
  await node.close()
})

t.test('new and lagging nodes load a snapshot after the log is truncated', async (t) => {
  const table = new SharedTable(reliable)
  const open = () => openTally(sharedOrdering(table.log(), { listen, snapshotIntervalBytes: 3_000 }))
  const [node, sleeper] = [
    await open(),
    sharedOrdering(table.log({ hears: false }), { pollIntervalMs: 1_000 }),
  ]
  const asleep = await openTally(sleeper)
  for (let count = 0; count < 200; count++) await node.execute.add({ name: 'a' })
  await until(() => (table.entries[0]?.number ?? 0) > 50)
  const late = await open()
  t.same(late.image, { a: 200 })
  await asleep.barrier()
  t.same(asleep.image, { a: 200 })
  for (const each of [late, asleep, node]) await each.close()
})

t.test('machines that listen on the same wildcard address take turns, and warn', async (t) => {
  const table = new SharedTable(reliable)
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) }
  // Each machine has a network of its own, in which the wildcard leads back to that machine.
  const open = () =>
    openTally(
      sharedOrdering(table.log(), {
        listen: '0.0.0.0:7400',
        transport: memoryNetwork().transport('host'),
        logger,
      }),
    )
  const nodes = [await open(), await open()]
  for (const [index, node] of [...nodes, ...nodes].entries())
    t.equal(await node.execute.add({ name: 'a' }), index + 1)
  t.match(warnings.join(), /set the `address` option.*another node responds/)
  for (const node of nodes) await node.close()
})

t.test('a request that names no recipient, as clients and older nodes send it, is served', async (t) => {
  const network = memoryNetwork()
  const options = { listen: 'one', transport: network.transport('one') }
  const node = await openTally(sharedOrdering(new SharedTable(reliable).log(), options))
  await node.execute.add({ name: 'a' })
  const client = rpcClient({
    transport: network.transport('two'),
    address: 'one',
    clock: systemClock,
    random: reliable,
  })
  for (const clusterId of [unknownCluster, Buffer.from('any name')])
    t.match(
      decodeLeader(
        (await client.request(executeApi, { clusterId, message: encodeLeaderQuestion() })).message,
      ),
      {
        address: 'one',
      },
    )
  await client.close()
  await node.close()
})

t.test('within works on a custom log that has appendWithin but no readWithin', async (t) => {
  const log = new SharedTable(reliable).log()
  log.appendWithin = (_transaction, after, entry) => log.append(after, entry)
  const node = await openTally(sharedOrdering(log))
  const transaction = {}
  const { execute } = node.within(transaction)
  t.same([await execute.add({ name: 'a' }), await execute.add({ name: 'a' })], [1, 2])
  t.equal(await node.execute.add({ name: 'a' }), 3)
  t.equal(await node.within(transaction).execute.add({ name: 'a' }), 4)
  await node.close()
})
