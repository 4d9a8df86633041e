// Virtual time.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { backupStore, directoryBucket, event, openStore, projection, table } from '@quorate/store'
import { until, wordsOf } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { commandOutputs } from '../../src/admin/outputs.ts'
import { run } from './quorate.ts'
import { singleNode } from './single-node.ts'
import { library } from './store-definition.ts'

const definition = `${join(import.meta.dirname, 'store-definition.ts')}#library`
const markup = 'a\u001b[2J\nb'

/** Runs a command with --json, and checks the output against its schema. */
async function json(name: keyof typeof commandOutputs, ...more: string[]) {
  const { code, stdout, stderr } = await run([...name.split(' '), '--json', ...more])
  if (code !== 0) throw new Error(stderr)
  commandOutputs[name].parse(JSON.parse(stdout))
  return JSON.parse(stdout)
}

async function openLibrary(path: string, options: object = {}) {
  const listen = await freeAddress()
  const store = await openStore(library, {
    path,
    history: 'permanent',
    clientListeners: [{ listen }],
    logger: silentLogger,
    ...options,
  })
  return Object.assign(store, { at: ['--bootstrap', listen] })
}

t.test('a store with only a path shows its status, tables and rows', async (t) => {
  await using store = await openLibrary(join(t.testdir(), 'store'))
  const { at } = store
  await store.execute.shelve({
    shelf: 7,
    titles: Array.from({ length: 1_200 }, (_, n) => `title ${1_000 + n}`),
  })
  await store.execute.shelve({ shelf: '7', titles: [markup] })
  await store.execute.shelve({ shelf: 8, titles: ['other'] })
  const counts = table(1, { title: z.string() }, { key: 'title' })
  const view = await store.project(
    projection(
      'loans',
      library,
      { counts },
      { Lent: (tx, { data }) => tx.counts.set(data) },
      { version: 1, rebuildOn: 'version' },
    ),
  )
  await store.execute.lend({ title: 'x' })
  await view.reached(store.offset)

  t.match(await json('store status', ...at), {
    mayStopOne: false,
    nodes: [
      {
        status: {
          release: (await run(['--version'])).stdout.trim(),
          role: 'leader',
          ready: true,
          problems: [],
        },
      },
    ],
  })
  t.match(await run(['store', 'status', '--wait', ...at]), { code: 1, stderr: /^error NO_SPARE_NODE/ })
  t.match(await json('store rows', ...at), [
    { name: 'books', storage: 'disk', rows: 1_202, key: ['shelf', 'title'], indexes: [['added']] },
    { name: 'rules.days', rows: 1, fields: ['value'] },
    { name: 'counts', projection: 'loans', rows: 1 },
  ])
  const rows = async (...words: string[]) =>
    (await json('store rows', ...words, ...at)) as { rows: { title?: string }[]; hasMore: boolean }
  const shelf = await rows('books', '--key', '7', '--limit', '5000')
  t.same(
    [shelf.rows.length, new Set(shelf.rows.map(({ title }) => title)).size, shelf.hasMore],
    [1_201, 1_201, false],
    'a number and a text match, across pages',
  )
  t.strictSame((await rows('books', '--key', '8', '--key', 'other')).rows, [
    { shelf: 8, title: 'other', added: { $date: '1970-01-01T00:00:00.000Z' } },
  ])
  t.match(await rows('books', '--limit', '2'), { rows: { length: 2 }, hasMore: true })
  t.same((await rows('rules.days')).rows, [{ value: 14 }])
  t.same((await rows('counts', '--projection', 'loans')).rows, [{ title: 'x' }])
  t.match(
    (await run(['store', 'rows', 'books', '--key', '7', '--key', markup, ...at])).stdout,
    '"a\\u001b[2J\\nb"',
  )
  for (const [line, code] of [
    ['store rows counts', 'STORE_TABLE_UNKNOWN'],
    ['store rows books --projection none', 'STORE_TABLE_UNKNOWN'],
    ['store rows books --key 1 --key 2 --key 3', 'STORE_QUERY_INVALID'],
    ['store consumers pause nobody', 'STORE_CONSUMER_UNKNOWN'],
    ['store consumers remove nobody', 'STORE_CONSUMER_UNKNOWN'],
    ['watch', 'NOT_A_KAFKA_CLUSTER'],
    ['quorum remove-voter 1', 'STORE_MEMBERS_REFUSED'],
  ] as const)
    t.match(
      await run([...line.split(' '), ...at]),
      { code: 1, stdout: /^$/, stderr: new RegExp(`^error ${code}`) },
      line,
    )
})

t.test('the commands manage a consumer without running it', async (t) => {
  await using store = await openLibrary(join(t.testdir(), 'store'))
  const [{ at }, handled, name] = [store, [] as string[], '-mail']
  let isBroken = true
  for (const title of ['bad', 'worse', 'good']) await store.execute.lend({ title })
  await store.consume(
    name,
    {},
    ({ data }) =>
      isBroken && data.title !== 'good' ? Promise.reject(new Error(markup)) : handled.push(data.title),
    { retries: Infinity, backoffMs: 5 },
  )
  const change = (verb: string, ...more: string[]) =>
    json(`store consumers ${verb}` as 'store consumers skip', ...more, ...at, '--', name)
  const skipped: number[] = []
  for (const _ of [1, 2]) {
    await until(async () => ((await store.consumers.list())[0]!.failure?.offset ?? 0) > (skipped[0] ?? 0))
    const [{ position, failure }] = await json('store consumers list', ...at)
    t.equal(failure.message, markup)
    skipped.push((await change('skip', '--position', String(position))).skipped)
  }
  t.notMatch((await run(['store', 'consumers', ...at])).stdout, '\u001b')
  await until(() => handled.length === 1)
  t.same((await change('discard', '--offset', String(skipped[1]))).consumer.parked, [skipped[0]])
  t.match(await run(['store', 'consumers', 'replay', '--offset', '9999', ...at, '--', name]), {
    code: 0,
    stderr: /not parked: 9999/,
  })
  isBroken = false
  await change('replay')
  await until(async () => (await store.consumers.list())[0]!.parked.length === 0)
  t.same(handled, ['good', 'bad'])
  const { position } = (await change('pause')).consumer
  t.match(await change('seek', '--position', String(position), '--to', '0'), {
    consumer: { state: 'paused', position: 0 },
  })
  await change('resume')
  await until(() => handled.includes('worse'))
  t.match(await change('remove'), { name })
  t.type((await json('store purge', ...at)).durationMs, 'number')
})

t.test('a backup and an archive are restored with the definition', async (t) => {
  const root = t.testdir({ bucket: {} })
  const [file, bucket] = [join(root, 'backup'), join(root, 'bucket')]
  const store = await openLibrary(join(root, 'store'), { archive: { bucket: directoryBucket(bucket) } })
  t.teardown(() => store.close())
  for (const shelf of [1, 2, 3])
    await store.execute.shelve({
      shelf,
      titles: Array.from({ length: 500 }, (_, n) => String(n).padEnd(900)),
    })
  const taken = await json('store backup', file, ...store.at)
  t.ok(taken.bytes > 1_200_000, 'it has several pages')
  t.same(await json('store verify', file, '--definition', definition), taken)
  await until(async () => (await store.status()).archive!.offset >= store.offset)
  const { offset } = store
  await store.execute.shelve({ shelf: 4, titles: ['late'] })
  await store.close()

  t.match(await json('store archive', '--archive', bucket), [{ end: { offset: store.offset } }])
  writeFileSync(
    join(root, 'target.mjs'),
    `export default () => (${JSON.stringify({ path: join(root, 'b') })})`,
  )
  await json('store restore', file, '--definition', definition, '--path', join(root, 'a'))
  t.match(
    await json(
      'store restore',
      '--archive',
      bucket,
      '--until',
      String(offset),
      '--accept-other-hash',
      '--definition',
      definition,
      '--target',
      join(root, 'target.mjs'),
    ),
    { point: { offset } },
  )
  for (const path of ['a', 'b']) {
    await using restored = await openStore(library, { path: join(root, path) })
    t.equal(restored.image.books.size, 1_500)
  }

  writeFileSync(join(root, 'damaged'), readFileSync(file).fill(0, 9_000, 9_100))
  const into = ['--path', join(root, 'c')]
  for (const [words, code] of [
    [['verify', join(root, 'damaged')], 'STORE_BACKUP_INVALID'],
    [['verify', join(root, 'none')], 'STORE_BACKUP_IO'],
    [['backup', join(root, 'c'), ...store.at], 'STORE_UNREACHABLE'],
    [['restore', file, '--definition', definition.replace('#library', '#other'), ...into], 'MODULE_INVALID'],
    [['restore', file, '--definition', definition, '--until', '5', ...into], 'USAGE'],
    [['restore', '--definition', definition, ...into], 'USAGE'],
    [
      ['restore', '--archive', bucket, '--undo-erasure', '5', '--definition', definition, ...into],
      'STORE_ARCHIVE_ERASURES',
    ],
    [['archive', '--archive', join(root, 'none')], 'USAGE'],
    [['recover', '--path', join(root, 'store'), '--reason', 'test'], 'RECOVERY_NOT_CONFIRMED'],
  ] as const)
    t.match((await run(['store', ...words])).stderr, new RegExp(`^error ${code}`), words.join(' '))
  t.notOk(existsSync(join(root, 'c')))
})

t.test('the commands for Kafka recognize a store, and name the right command', async (t) => {
  const root = t.testdir({ 'node.yaml': singleNode(1) })
  const [path, file, address] = [join(root, 'data'), join(root, 'backup'), await freeAddress()]
  const names = async (line: string, right: string) =>
    t.match(
      await run(wordsOf(line)),
      { code: 1, stderr: new RegExp(`^error NOT_A_KAFKA_CLUSTER.*Use quorate ${right}`) },
      line,
    )
  {
    await using store = await openStore(library, {
      path,
      id: 1,
      peers: { 1: address },
      history: 'permanent',
      logger: silentLogger,
    })
    await store.execute.lend({ title: 'x' })
    await backupStore(store, file)
    for (const [line, right] of [
      ['describe', 'store status'],
      ['topics list', 'store status'],
      [`backup ${file}.2`, 'store backup'],
      ['shell ls', 'store rows'],
      ['watch', 'events --follow'],
    ] as const)
      await names(`${line} --bootstrap ${address}`, right)
    t.equal((await run(['describe', 'quorum', '--bootstrap', address])).code, 0)
  }
  await names(`backup ${file} --verify`, 'store backup, or quorate store verify')
  await names(`restore ${file} --config ${root}/node.yaml`, 'store restore')
  await names(`log dump --directory ${path}`, 'events --path')
  await names(`dump ${path}`, 'events --path')
  // The controller can read these records, as if they were its own.
  const Moved = event(1, { id: z.int(), epoch: z.int() })
  await (await openStore({ Moved }, { path: join(root, 'alike') })).close()
  await names(`dump ${root}/alike`, 'events --path')
  await names(`shell ls --path ${path}`, 'store rows')
  await names(
    `recover --config ${root}/node.yaml --reason test --as-single-voter --accept-data-loss`,
    'store recover',
  )
})

t.test('a restore prints the warnings of a target whose logger is undefined', async (t) => {
  const root = t.testdir()
  const [file, target] = [join(root, 'backup'), join(root, 'target.mjs')]
  await using store = await openLibrary(join(root, 'store'))
  await json('store backup', file, ...store.at)
  const options = {
    path: join(root, 'restored'),
    id: 1,
    peers: { 1: await freeAddress() },
    onRestore: 'reset',
  }
  writeFileSync(target, `export default () => ({ ...${JSON.stringify(options)}, logger: undefined })`)
  t.match(await run(['store', 'restore', file, '--definition', definition, '--target', target]), {
    code: 0,
    stderr: /ignores `onRestore/,
  })
})
