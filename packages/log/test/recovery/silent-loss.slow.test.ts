import { cpSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { createLog, createLogSet, openLog, openLogSet, salvageLog } from '../../src/index.ts'
import type { LogError } from '../../src/index.ts'

const hardState = { epoch: 5, vote: { id: 2, directoryId: 'd' } }

function filesOf(path: string, suffix: string): string[] {
  const files = readdirSync(`${path}/leveldb`).filter((file) => file.endsWith(suffix))
  return files.toSorted().map((file) => `${path}/leveldb/${file}`)
}

function batch(index: number) {
  return { payload: Buffer.from(`batch number ${index};`), epoch: 1 + Math.floor(index / 10) }
}

/** Replaces `to` with a copy of `from` in which the lowest bit of one byte of a table is flipped. */
function copyFlipped(from: string, to: string, table: number, position: number): void {
  rmSync(to, { recursive: true, force: true })
  cpSync(from, to, { recursive: true })
  const file = filesOf(to, '.ldb')[table]!
  const bytes = readFileSync(file)
  bytes[position]! ^= 1
  writeFileSync(file, bytes)
}

t.test('no record in an old, unaudited table of a set turns into a deletion unnoticed', async (t) => {
  const home = t.testdir()
  const path = `${home}/set`
  await createLogSet({ path })
  for (const name of ['a', 'b', 'c']) {
    await using set = await openLogSet({ path })
    await set.create(name)
    const log = await set.open(name)
    await log.write({ hardState })
    for (let index = 0; index < 50; index += 10)
      await log.append(Array.from({ length: 10 }, (_, at) => batch(index + at)))
  }
  const outcomes = new Set<string>()
  for (const table of [0, 1]) {
    // A key ends with its type, 1 for a value, and a sequence number. The value follows: a checksum, then a version or magic.
    const text = readFileSync(filesOf(path, '.ldb')[table]!, 'latin1')
    // oxlint-disable-next-line no-control-regex -- the table is binary
    for (const { index } of text.matchAll(/\u0001.\0{6}.{4}(?:C2|\u0002\0{3}QSET)/gs)) {
      copyFlipped(path, `${home}/copy`, table, index)
      try {
        await using set = await openLogSet({ path: `${home}/copy`, maxAuditBytes: 0 })
        const log = await set.open('a')
        t.strictSame([log.endOffset, log.hardState, log.epochs.length], [50, hardState, 5])
        t.equal((await log.read(0)).length, 50)
        outcomes.add('whole')
      } catch (error) {
        outcomes.add((error as LogError).code)
      }
    }
  }
  t.strictSame([...outcomes].toSorted(), ['LOG_CORRUPT', 'LOG_DAMAGED', 'whole'])
})

t.test('a vote that is lost with the write-ahead log is reported, and its second copy is read', async (t) => {
  const home = t.testdir()
  await createLog({ path: `${home}/live` })
  await using live = await openLog({ path: `${home}/live`, clock: manualClock() })
  await live.write({ hardState })
  for (let index = 0; index < 10; index += 1) await live.append([batch(index)])
  const path = `${home}/killed`
  cpSync(`${home}/live`, path, { recursive: true })
  truncateSync(filesOf(path, '.log').at(-1)!)
  await t.rejects(openLog({ path }), { code: 'LOG_DAMAGED' })
  await using damaged = await openLog({ path, allowDamaged: true })
  t.strictSame(damaged.hardState, hardState)
})

t.test('the second copy also replaces an earlier vote of the same epoch', async (t) => {
  const home = t.testdir()
  await createLog({ path: `${home}/live` })
  {
    await using first = await openLog({ path: `${home}/live` })
    await first.write({ hardState: { ...hardState, vote: { id: 99, directoryId: 'none' } } })
  }
  await using live = await openLog({ path: `${home}/live`, clock: manualClock() })
  await live.write({ hardState })
  const path = `${home}/killed`
  cpSync(`${home}/live`, path, { recursive: true })
  truncateSync(filesOf(path, '.log').at(-1)!)
  await using damaged = await openLog({ path, allowDamaged: true })
  t.strictSame(damaged.hardState, hardState)
})

t.test('salvage of corrupt tables', async (t) => {
  const home = t.testdir()
  const [path, copy] = [`${home}/log`, `${home}/copy`]
  await createLog({ path })
  {
    await using log = await openLog({ path })
    for (let index = 0; index < 50; index += 10)
      await log.append(Array.from({ length: 10 }, (_, at) => batch(index + at)))
  }
  await (await openLog({ path })).close()
  const [oldest, withBatches] = filesOf(path, '.ldb').map((file) => readFileSync(file))

  for (let position = 0; position < oldest!.length; position += 29) {
    copyFlipped(path, copy, 0, position)
    await using log = await openLog({ path: copy, allowDamaged: true })
    t.equal((await log.read(0)).length, 50, `byte ${position} of a table without batches`)
  }

  for (const [position, lost] of [
    [withBatches!.indexOf('number 23;'), 23],
    [withBatches!.length - 1, -1],
  ] as const) {
    copyFlipped(path, copy, 1, position)
    const offsets: number[] = []
    for await (const { baseOffset } of salvageLog({ path: copy })) offsets.push(baseOffset)
    t.strictSame(
      offsets,
      [...Array.from({ length: 50 }).keys()].filter((offset) => offset !== lost),
    )
    await using log = await openLog({ path: copy, allowDamaged: true, maxAuditBytes: lost < 0 ? 1e6 : 1000 })
    if (lost < 0) t.equal(log.endOffset, 50, 'a corrupt footer loses no batch')
    else await t.rejects(log.read(20), { code: 'LOG_CORRUPT' })
  }
})
