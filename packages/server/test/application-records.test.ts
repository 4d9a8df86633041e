// Virtual time.
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { type BrokerOptions, createDeltaApplier, type DeltaPublisher, openBroker } from '@quorate/broker'
import {
  type Controller,
  controller,
  defineController,
  deltaBetween,
  emptyImage,
  foldRecords,
  followTopics,
} from '@quorate/controller'
import { openKafkaServer } from '@quorate/kafka'
import {
  Again,
  type ChangeReader,
  command,
  connectStore,
  openStore,
  refuse,
  scope,
  stateMachineOf,
  type Store,
  table,
} from '@quorate/store'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'

const base = defineController({ partitionsInTurn: 1 })
const aliases = table(200, { alias: z.string(), topic: z.string() }, { key: 'alias' })
const setAlias = command({ aliases }, aliases.fields, (tx, row) => tx.aliases.set(row))
const createAliased = command({ ...base.createTopics.uses, aliases }, aliases.fields, (tx, row) => {
  const created = base.createTopics(tx, { topics: [{ name: row.topic, numPartitions: 3 }] })
  if (created instanceof Again) throw new Error('one topic takes one step')
  const isTaken = tx.aliases.get(row.alias) !== undefined
  tx.aliases.set(row)
  return isTaken || created.topics.some((topic) => 'error' in topic) ? refuse('NOT_CREATED') : undefined
})
// The application's table comes first, so that every part of the controller has another position.
const search = { aliases, setAlias, createAliased, ...base }
const identity = {
  id: 1,
  endPoints: [{ name: 'CLIENT', host: 'localhost', port: 9092 }],
  logDirs: ['disk-1'],
}

t.test('the controller uses no record id from 200', async (t) => {
  t.ok(Math.max(...Object.values(controller).map((part) => ('id' in part ? part.id : 0))) < 200)
})

t.test(
  "a broker serves a store with an application's table, and its publishers see that table",
  async (t) => {
    const peers = { 1: await freeAddress() }
    await using store = await openStore(search, { path: t.testdir(), id: 1, peers })
    await store.execute.beginCluster({ clusterId: 'shop' })
    const seen: string[] = []
    const narrow: DeltaPublisher = { name: 'narrow', publish: () => undefined }
    const reader: ChangeReader<typeof search> = { name: 'reader', read: ({ rows }) => void [...rows.aliases] }
    const options: BrokerOptions<Store<typeof search>, typeof search> = {
      ...identity,
      store,
      readers: [reader],
    }
    await using broker = await openBroker({
      ...options,
      publishers: [
        narrow,
        {
          name: 'search',
          publish({ image, leaders }) {
            const names: string[] = Array.from(image.aliases, ({ alias }) => alias)
            if (names.length > 0) seen.push(`${names.join()} leads ${leaders.length}`)
          },
        },
      ],
    })
    await broker.ready()
    await store.execute.createAliased({ alias: 'a', topic: 'books' })
    await until(() => seen.length === 1)
    const { offset } = store
    await t.rejects(store.execute.createAliased({ alias: 'a', topic: 'films' }), { code: 'NOT_CREATED' })
    await t.rejects(store.execute.createAliased({ alias: 'b', topic: 'books' }), { code: 'NOT_CREATED' })
    t.equal(store.offset, offset, 'a command writes both the topic and the row, or neither')
    await store.execute.setAlias({ alias: 'b', topic: 'books' })
    await until(() => seen.length === 2)
    t.same(seen, ['a leads 3', 'a,b leads 0'])

    await using server = await openKafkaServer({
      store,
      listeners: [{ name: 'CLIENT', host: '127.0.0.1', port: 0 }],
    })
    t.equal(server.endPoints.length, 1)
    await using client = connectStore(search, { peers })
    for await (const change of followTopics(client, ['books'])) {
      t.ok(change.offset >= offset)
      break
    }
  },
)

t.test('the delta applier takes wider images, and what would drop their parts refuses them', async (t) => {
  const machine = stateMachineOf(search)
  const image = machine.fold(machine.empty, [
    { type: 'aliases', set: { alias: 'a', topic: 'books' } },
    { type: 'configs', set: { resourceType: 2, resourceName: 'books', name: 'retention.ms', value: '1' } },
  ])
  const seen: unknown[] = []
  const applier = createDeltaApplier<typeof search>({
    brokerId: 1,
    publishers: [
      {
        name: 'search',
        publish: ({ image, configs }) => void seen.push([image.aliases.size, configs.length]),
      },
    ],
  })
  await applier.applyImage(machine.empty)
  await applier.applyDelta(deltaBetween(emptyImage(), image))
  t.same(seen, [
    [0, 0],
    [1, 1],
  ])
  t.throws(() => foldRecords(image, []), /also has 'aliases', which a fold would drop/)
  await t.rejects(
    stateMachineOf<Controller>(controller).save(image, join(t.testdir(), 'image')),
    /which save would drop/,
  )
  t.throws(() => machine.offsetOf(emptyImage() as never), /lacks its part 'aliases' with record id 200/)
})

t.test('the order of the parts does not matter', async (t) => {
  const { topics, ...others } = controller
  const machine = stateMachineOf<Controller>({ ...others, topics })
  const image = machine.fold(machine.empty, [{ type: 'topics', set: { topicId: 'id', name: 'books' } }])
  t.match([...deltaBetween(emptyImage(), image).topics], [{ after: { name: 'books' } }])
})

t.test("a store without the controller's parts at its top level is refused at once", async (t) => {
  const path = t.testdir()
  await using scoped = await openStore({ cluster: scope(1, controller) }, { path: join(path, 'scoped') })
  await t.rejects(openBroker({ ...identity, store: scoped as never }), /no 'clusterId'.*not in a scope/)
  const applier = createDeltaApplier({ brokerId: 1, publishers: [] })
  await t.rejects(applier.applyImage(scoped.image as never), /not in a scope/)
  const { heartbeat: _, ...parts } = controller
  await using partial = await openStore(parts, { path: join(path, 'partial') })
  await t.rejects(openBroker({ ...identity, store: partial as never }), /lacks the controller's commands/)
})
