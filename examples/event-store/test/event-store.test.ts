import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import * as emmett from '@event-driven-io/emmett'
import type { Event, EventStore } from '@event-driven-io/emmett'
import { openStore } from '@quorate/store'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { eventStoreOn, streams } from '../src/event-store.ts'

type Counted = Event<'Counted', { by: number }>

const counted = (...amounts: number[]): Counted[] => amounts.map((by) => ({ type: 'Counted', data: { by } }))

/** The outcomes of a series of calls, each on the next node, without what differs between stores. */
async function outcomes(
  stores: readonly EventStore<emmett.ReadEventMetadataWithGlobalPosition>[],
): Promise<unknown[]> {
  let store = stores[0]!
  const append = (expectedStreamVersion: emmett.ExpectedStreamVersion, ...amounts: number[]) =>
    store
      .appendToStream('a', counted(...amounts), { expectedStreamVersion })
      .then(({ nextExpectedStreamVersion, createdNewStream }) => [
        nextExpectedStreamVersion,
        createdNewStream,
      ])
  const read = async (options?: emmett.ReadStreamOptions) => {
    const { events, ...rest } = await store.readStream('a', options)
    return [
      rest,
      events.map(({ type, data, metadata }) => [
        type,
        data,
        metadata.streamName,
        metadata.streamPosition,
        metadata.globalPosition,
      ]),
    ]
  }
  const upcast = (event: Event): Event => ({ ...event, data: { upcast: true } })
  const calls = [
    () => store.streamExists('a'),
    () => read(),
    () => append(emmett.STREAM_EXISTS, 9),
    () => append(1n, 9),
    () => append(emmett.STREAM_DOES_NOT_EXIST, 1, 2),
    () => append(emmett.STREAM_DOES_NOT_EXIST, 9),
    () => append(1n, 9),
    () => append(2n, 3),
    () => append(emmett.STREAM_EXISTS, 4),
    () => append(emmett.NO_CONCURRENCY_CHECK, 5),
    () => store.streamExists('a'),
    ...[
      {},
      { from: 1n, to: 3n },
      { from: 3n, maxCount: 9n },
      { from: 9n },
      { expectedStreamVersion: 4n },
    ].map((options) => () => read(options)),
    () => read({ schema: { versioning: { upcast } } }),
    () =>
      store.aggregateStream('a', {
        initialState: () => 0,
        evolve: (sum: number, event: Counted) => sum + event.data.by,
      }),
  ]
  const results: unknown[] = []
  for (const call of calls) {
    store = stores[results.length % stores.length]!
    results.push(await Promise.resolve().then<unknown>(call).catch(String))
  }
  return results
}

const [directory, network, peers] = [t.testdir(), memoryNetwork(), { 1: 'one', 2: 'two', 3: 'three' }]
const nodes = await Promise.all(
  [1, 2, 3].map((id) =>
    openStore(streams, {
      id,
      peers,
      path: `${directory}/${id}`,
      transport: network.transport(`node ${id}`),
      history: 'permanent',
      commandTimeoutMs: 30_000,
    }),
  ),
)
t.teardown(() => Promise.all(nodes.map((node) => node.close())))
const stores = nodes.map((node) => eventStoreOn(node))

t.test("three nodes behave like Emmett's in-memory store", async (t) => {
  t.strictSame(await outcomes(stores), await outcomes([emmett.getInMemoryEventStore()]))
})

t.test('of concurrent first appends to a stream, exactly one succeeds', async (t) => {
  const expected = [5n, emmett.STREAM_DOES_NOT_EXIST, 0n, emmett.STREAM_DOES_NOT_EXIST]
  const appends = expected.map((expectedStreamVersion, index) =>
    stores[index % 3]!.appendToStream('b', counted(1), { expectedStreamVersion }).then(
      () => 'stored',
      emmett.isExpectedVersionConflictError,
    ),
  )
  t.strictSame((await Promise.all(appends)).map(String).toSorted(), ['stored', 'true', 'true', 'true'])
})

t.test('the program keeps its events from one run to the next', async (t) => {
  const args = [join(import.meta.dirname, '..', 'src', 'main.ts'), t.testdir()]
  execFileSync(process.execPath, args)
  t.match(
    execFileSync(process.execPath, args, { encoding: 'utf8' }),
    /^(\d account-ada Deposited \{"cents":\d00\}\n){6}$/,
  )
})
