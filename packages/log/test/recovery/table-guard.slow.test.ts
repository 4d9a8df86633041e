import { ok } from 'node:assert'
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { errorCode } from '@quorate/base'
import t from 'tap'
import type { Test } from 'tap'
import { createLog, openLog, salvageLog } from '../../src/index.ts'
import type { Log } from '../../src/index.ts'

const batches = 600
const sectorBytes = 4096
const payloadOf = (offset: number): Buffer => Buffer.alloc(200, `batch ${offset};`)

/** A log with one table of several blocks. `zero` makes a copy in which a range of that table is zeroed. */
async function setUp(
  t: Test,
  chunk: number,
): Promise<{ table: Buffer; zero: (from: number, bytes?: number) => string }> {
  const home = t.testdir()
  const path = `${home}/log`
  await createLog({ path })
  {
    await using log = await openLog({ path, maxChunkBytes: 250 * chunk })
    await log.append(Array.from({ length: batches }, (_, offset) => ({ payload: payloadOf(offset) })))
  }
  await (await openLog({ path })).close()
  const file = readdirSync(`${path}/leveldb`)
    .toSorted()
    .findLast((name) => name.endsWith('.ldb'))!
  const table = readFileSync(`${path}/leveldb/${file}`)
  const zero = (from: number, bytes = sectorBytes): string => {
    const copy = `${home}/copy`
    rmSync(copy, { recursive: true, force: true })
    cpSync(path, copy, { recursive: true })
    writeFileSync(
      `${copy}/leveldb/${file}`,
      Buffer.from(table).fill(0, from, Math.min(from + bytes, table.length)),
    )
    return copy
  }
  return { table, zero }
}

async function readAll(log: Log, maxBytes: number): Promise<void> {
  for (let offset = 0; offset < log.endOffset;)
    for (const { payload } of await log.read(offset, { maxBytes })) ok(payloadOf(offset++).equals(payload))
}

// The log probes for the keys of small chunks and lists those of larger ones. The largest make blocks that are not read whole.
for (const chunk of [1, 10, 220])
  t.test(`a zeroed sector of an unaudited table is reported, with chunks of ${chunk}`, async (t) => {
    const { table, zero } = await setUp(t, chunk)
    const outcomes = new Set<unknown>()
    for (let at = 0; at < table.length; at += sectorBytes) {
      try {
        await using log = await openLog({ path: zero(at), maxAuditBytes: 0 })
        await readAll(log, at % (3 * sectorBytes) === 0 ? 1000 : 50_000)
        outcomes.add('whole')
      } catch (error) {
        outcomes.add(errorCode(error))
      }
    }
    t.strictSame(outcomes, new Set(['LOG_DAMAGED', 'LOG_CORRUPT']))
  })

t.test('a zeroed index is damage, and loses no batch', async (t) => {
  const { table, zero } = await setUp(t, 10)
  const path = zero(table.length - 300, 200)
  await t.rejects(openLog({ path, maxAuditBytes: 0 }), { code: 'LOG_DAMAGED' })
  await using log = await openLog({ path, maxAuditBytes: 0, allowDamaged: true })
  t.equal((await log.read(0)).length, batches)
})

t.test('the rest of a table with a malformed block is read and salvaged, but not compacted', async (t) => {
  const { table, zero } = await setUp(t, 10)
  const path = zero(table.indexOf('batch 300;'))
  t.ok((await Array.fromAsync(salvageLog({ path }))).length >= batches - 30)
  await using log = await openLog({ path, maxAuditBytes: 0 })
  const malformed = { code: 'LOG_CORRUPT', details: { file: /\.ldb$/, position: Number } }
  await t.rejects(log.read(310), malformed)
  t.equal((await log.read(100, { maxBytes: 1 })).length, 1)
  t.equal((await log.read(400)).length, 200)
  await log.setStartOffset(batches)
  await t.rejects(log.compact({ everything: true }), malformed)
  t.strictSame(await log.append([{ payload: payloadOf(batches) }]), [batches])
})
