// Virtual time.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { controller, type ControllerRecord, emptyImage, foldRecords } from '@quorate/controller'
import { type HistoryOptions, openStore, StoreError } from '@quorate/store'
import t from 'tap'
import { openConsole, type Viewer, type WebConsole } from '../src/index.ts'
import type { Pages } from '../src/pages.ts'
import { prepare } from '../src/views/prepare.ts'
import type { Sources } from '../src/views/view.ts'
import type { Update } from '../../monitor/src/web/updates.ts'

const anyone: Viewer = { principal: undefined, host: '', allows: () => true }

const connect = (): never => {
  throw new Error('these pages need no broker')
}

t.test('a large cluster is paged, searched and filtered without a scan', async (t) => {
  // Every hundredth topic is under-replicated, and one has no leader. The last partition of `wide` is both.
  const partition = (topicId: string, partitionId: number, isr: number[]): ControllerRecord => ({
    type: 'PartitionRecord',
    topicId,
    partitionId,
    replicas: [1, 2],
    isr,
    leader: isr[0] ?? -1,
    leaderEpoch: 0,
    partitionEpoch: 0,
  })
  const { image } = foldRecords(emptyImage(), [
    ...Array.from({ length: 6_000 }, (_, n): ControllerRecord[] => [
      { type: 'TopicRecord', topicId: `id${20_000 - n}`, name: `t${10_000 + n}` },
      partition(`id${20_000 - n}`, 0, n === 5_900 ? [] : n % 100 === 0 ? [1] : [2, 1]),
    ]).flat(),
    { type: 'TopicRecord', topicId: 'idwide', name: 'wide' },
    ...Array.from({ length: 5_100 }, (_, n) => partition('idwide', n, n === 5_099 ? [] : [1, 2])),
  ])
  const read = <Name extends 'partitions' | 'topics'>(name: Name, query: string, viewer = anyone) =>
    prepare(`/api/${name}?${query}`, viewer, { store: { image } } as Sources).read() as Pages[Name]
  const names = (query: string): string[] => {
    const all: string[] = []
    for (let after: string | null = ''; after !== null;) {
      const { rows, next }: Pages['topics'] = read('topics', `${query}&after=${after}`)
      all.push(...rows.map(({ name }) => name))
      after = next
    }
    return all.toSorted()
  }
  const every = (first: number, step: number, length: number) =>
    Array.from({ length }, (_, n) => `t${first + n * step}`)
  t.same(names(''), [...every(10_000, 1, 6_000), 'wide'])
  t.same(names('search=t159'), every(15_900, 1, 100))
  t.same(names('filter=under-replicated'), [...every(10_000, 100, 60), 'wide'])
  t.same(names('filter=offline'), ['t15900', 'wide'])
  t.same(names('filter=under-replicated&search=t15'), every(15_000, 100, 10))

  let checks = 0
  const onlyWide: Viewer = {
    ...anyone,
    allows: ({ resourceName }) => ++checks > 0 && resourceName === 'wide',
  }
  t.same(read('topics', '', onlyWide), { rows: [], next: null, isPartial: true, match: 'prefix' })
  t.equal(checks, 5_000)
  t.equal(read('topics', 'search=w', onlyWide).rows.length, 1)

  t.match(read('partitions', 'topic=wide&filter=offline'), {
    rows: { length: 0 },
    next: '5000',
    isPartial: true,
  })
  t.match(read('partitions', 'topic=wide&filter=offline&after=5000'), {
    rows: [{ partition: 5_099, waiting: /quorate elect-leaders --election-type unclean/ }],
    next: null,
  })
  t.match(read('partitions', 'topic=wide&after=50'), {
    rows: { length: 50, 0: { partition: 50 } },
    next: '100',
  })
})

async function open() {
  const path = await mkdtemp(join(tmpdir(), 'console-'))
  const store = await openStore(controller, {
    path,
    id: 1,
    peers: { 1: await freeAddress() },
  })
  await store.execute.beginCluster({ clusterId: 'shop' })
  const web = openConsole({ store, connect })
  return {
    store,
    web,
    async setRetention(value: number): Promise<number> {
      const configs = [{ name: 'log.retention.ms', configOperation: 0, value: String(value) }]
      await store.execute.incrementalAlterConfigs({
        resources: [{ resourceType: 4, resourceName: '', configs }],
      })
      return store.offset
    },
    async [Symbol.asyncDispose]() {
      await web.close()
      await store.close()
      await rm(path, { recursive: true })
    },
  }
}

async function ask<Name extends keyof Pages>(
  web: WebConsole,
  name: Name,
  query = '',
): Promise<Update<Pages[Name]>> {
  const { body } = await web.respond({ url: `/api/${name}?${query}`, isLive: false, viewer: anyone })
  const update = JSON.parse(body as string) as Update<Pages[Name]>
  return update.data && 'isPending' in update.data && update.data.isPending ? ask(web, name, query) : update
}

t.test('the log is paged, and any two of its offsets can be compared', async (t) => {
  await using node = await open()
  const offsets: number[] = []
  for (let value = 0; value < 60; value++) offsets.push(await node.setRetention(value))
  const newest = (await ask(node.web, 'log')).data!.rows
  const older = (await ask(node.web, 'log', `until=${newest.at(-1)!.offset - 1}`)).data!.rows
  t.equal(newest.length, 50)
  t.same(
    [...newest, ...older].map(({ offset }) => offset),
    Array.from({ length: node.store.offset }, (_, n) => node.store.offset - n),
  )
  const diff = async (from = 0, to = 0) =>
    (await ask(node.web, 'diff', `from=${from}&to=${to}`)).data!.result!.rows
  t.same(await diff(offsets[3], offsets[41]), [
    {
      table: 'configs',
      key: 'broker / "" / log.retention.ms',
      change: 'changed',
      fields: [{ name: 'value', before: '3', after: '41' }],
    },
  ])
  t.same(await diff(offsets[7], offsets[7]), [])
  t.same(await diff(offsets[7], await node.setRetention(7)), [], 'a change that was undone')
  t.match(
    (await diff(0, offsets[0])).find(({ table }) => table === 'clusterId'),
    { fields: [{ after: 'shop' }] },
  )
})

t.test('after compaction, the pages offer only the offsets that the node retains', async (t) => {
  await using node = await open()
  const start = await node.setRetention(1)
  // A log that has been compacted up to the console's first image.
  const store = {
    members: node.store.members,
    get image() {
      return node.store.image
    },
    get offset() {
      return node.store.offset
    },
    async *history({ after = 0, ...rest }: HistoryOptions = {}) {
      if (after < start - 1) throw new StoreError('STORE_HISTORY_GONE', 'compacted', { offset: start - 1 })
      yield* node.store.history({ after, ...rest })
    },
  }
  await using web = openConsole({ store: store as unknown as typeof node.store, connect })
  const [from, to] = [await node.setRetention(2), await node.setRetention(3)]
  t.same(
    (await ask(web, 'log')).data!.rows.map(({ offset }) => offset),
    [to, from, start],
  )
  t.match((await ask(web, 'diff', `from=${from}&to=${to}`)).data, {
    start,
    result: { rows: [{ fields: [{ before: '2', after: '3' }] }] },
  })
  t.match((await ask(web, 'diff', `from=${start - 1}&to=${to}`)).error, {
    message: `offsets from ${start} to ${to}`,
  })
})

t.test('streams are limited in number, and a stream that is not read computes nothing', async (t) => {
  await using node = await open()
  let checks = 0
  const viewer: Viewer = { ...anyone, allows: () => ++checks > 0 }
  const stream = async () => (await node.web.respond({ url: '/api/log', isLive: true, viewer })).body
  const streams: AsyncIterator<string>[] = []
  for (let body = await stream(); typeof body !== 'string'; body = await stream()) {
    streams.push(body[Symbol.asyncIterator]())
    await streams.at(-1)!.next()
  }
  t.equal(streams.length, 128)
  t.match(await stream(), /CONSOLE_UNAVAILABLE/)
  const [stalled, active] = [streams[0]!, streams[1]!]
  await active.next()
  await node.setRetention(123_456)
  t.match((await active.next()).value, /123456/)
  t.equal((await active.next()).value, 'data: {}\n\n', 'an unchanged page is not sent again')
  t.equal(checks, 3 * 2, 'only the stream that was read checked its two permissions')
  await stalled.return!()
  t.not(typeof (await stream()), 'string')
})
