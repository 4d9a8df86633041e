import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { MemoryLevel } from 'memory-level'
import t from 'tap'
import { createLog, createLogSet, openLog, openLogSet } from '../../src/index.ts'
import type { Log, OpenLogOptions } from '../../src/index.ts'

const tablesIn = (path: string): string[] =>
  readdirSync(`${path}/leveldb`)
    .filter((file) => file.endsWith('.ldb'))
    .map((file) => `${path}/leveldb/${file}`)
const batchOf = (text: string) => ({ payload: Buffer.from(text) })
const textsOf = async (log: Log): Promise<string[]> =>
  (await log.read(log.startOffset)).map(({ payload }) => Buffer.from(payload).toString())
const boundsOf = (log: Log) => log.segments.map((segment) => Object.assign({}, segment, { bytes: 0 }))

t.test('many openings leave few tables, and the same log', async (t) => {
  const options = {
    path: t.testdir(),
    mergeOnOpen: true,
    segmentBytes: 2_000,
    onError: (error: Error) => t.error(error),
  }
  await createLog({ path: options.path })
  const texts: string[] = []
  let bounds: unknown = []
  for (let start = 0; start < 50; start++) {
    await using log = await openLog(options)
    t.strictSame([await textsOf(log), boundsOf(log)], [texts.slice(log.startOffset), bounds])
    if (start % 8 === 7) await log.write({ truncateTo: (texts.length -= 3) })
    if (start === 30) await log.deleteBefore(log.segments[1]!.baseOffset)
    texts.push(`a${start}`, `b${start}`)
    await log.append(texts.slice(-2).map(batchOf))
    bounds = boundsOf(log)
  }
  t.ok(tablesIn(options.path).length <= 26)
})

t.test('a set keeps the order of its batches when its tables are merged', async (t) => {
  const path = t.testdir()
  await createLogSet({ path })
  const texts: string[] = []
  for (let start = 0; start < 28; start++) {
    await using set = await openLogSet({ path, mergeOnOpen: true })
    for (const name of start % 3 === 0 ? ['a', 'b'] : ['b']) {
      if (start === 0) await set.create(name)
      await using log = await set.open(name)
      texts.push(`${name}${start}`)
      await log.append([batchOf(texts.at(-1)!)])
    }
  }
  await using set = await openLogSet({ path })
  t.strictSame(
    await Array.fromAsync(set.tail({ until: texts.length }), ({ batch }) =>
      Buffer.from(batch.payload).toString(),
    ),
    texts,
  )
  t.ok(tablesIn(path).length < 12)
})

t.test('a merge requires a path', async (t) => {
  const options = { database: new MemoryLevel(), mergeOnOpen: true }
  await t.rejects(openLog(options), /mergeOnOpen requires path/)
  await t.rejects(openLogSet(options), /mergeOnOpen requires path/)
})

t.test('when a merge is due', async (t) => {
  const root = t.testdir()
  const due = `${root}/due`
  await createLog({ path: due })
  for (let start = 0; start < 23; start++) {
    await using log = await openLog({ path: due })
    await log.append([batchOf(`start ${start}.`)])
  }
  let copies = 0
  const copy = (): string => {
    const path = `${root}/${++copies}`
    cpSync(due, path, { recursive: true })
    return path
  }
  const merges = async (path: string, options: Partial<OpenLogOptions> = {}): Promise<boolean> => {
    await (await openLog({ path, mergeOnOpen: true, ...options })).close()
    return tablesIn(path).length < 20
  }
  const plain = copy()
  await (await openLog({ path: plain })).close()
  t.ok(tablesIn(plain).length >= 23, 'opening copies nothing by default')
  t.ok(await merges(copy()), 'opening merges')
  t.notOk(await merges(copy(), { readOnly: true }), 'a reader does not')
  t.notOk(
    await merges(copy(), { diskSpace: { freeBytes: async () => 2 ** 21 } }),
    'nor does a log on a full disk',
  )

  // The second place is a checksum of LevelDB, which no record of the log covers.
  for (const placeIn of [
    (bytes: Buffer) => bytes.indexOf('start 10.'),
    (bytes: Buffer) => bytes.length - 49,
  ]) {
    const path = copy()
    const table = tablesIn(path).find((file) => readFileSync(file).includes('start 10.'))!
    const bytes = readFileSync(table)
    bytes[placeIn(bytes)]! ^= 1
    writeFileSync(table, bytes)
    const errors: Error[] = []
    t.notOk(await merges(path, { maxAuditBytes: 0, onError: (error) => void errors.push(error) }))
    t.match(errors, [{ code: 'LOG_CORRUPT' }], 'damage that the audit has skipped is reported')
    await t.rejects(openLog({ path }), { code: 'LOG_DAMAGED' }, 'and its evidence stays')
  }
})

t.test('a merge that cannot write is reported, and the log still accepts appends', async (t) => {
  const path = t.testdir()
  await createLog({ path })
  for (let start = 0; start < 23; start++) {
    await using log = await openLog({ path })
    await log.append([{ payload: randomBytes(60_000) }])
  }
  const program = `
    import { openLog } from '${import.meta.resolve('../../src/index.ts')}'
    const codes = new Set()
    for (let start = 0; start < 3; start++) {
      await using log = await openLog({ path: process.argv[1], mergeOnOpen: true, onError: ({ code }) => codes.add(code) })
      await log.append([{ payload: Buffer.of(1) }])
    }
    console.log(...codes)`
  const limited = ['-c', 'ulimit -f 1024; exec "$@"', '-', process.execPath, '-e', program, path]
  t.equal(execFileSync('bash', limited, { encoding: 'utf8' }), 'LOG_FAILED\n')
  await using log = await openLog({ path })
  t.equal(log.endOffset, 26)
})
