// Virtual time.
// Own process: it replaces members of `process`.
import { createReadStream } from 'node:fs'
import { readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { PassThrough, Readable, Writable } from 'node:stream'
import { buffer, text } from 'node:stream/consumers'
import { openMemoryLog } from '@quorate/log/memory'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import {
  backupStore,
  command,
  exportBackup,
  exportStore,
  openStore,
  restoreStore,
  table,
  value,
  verifyBackup,
} from '../../../src/index.ts'
import { localOrdering } from '../../../src/backends/local/local-ordering.ts'
import { bank, bytesOf, openBank } from '../../support/bank.ts'

const inMemory = async () => ({ log: localOrdering({ log: await openMemoryLog() }) })

t.test(
  'a backup from a follower under writes is one consistent image with every acknowledged write',
  async (t) => {
    const path = t.testdir()
    const network = memoryNetwork()
    const common = { peers: { 1: 'one' }, clusterId: 'bank' }
    await using leader = await openStore(bank, {
      ...common,
      id: 1,
      path: `${path}/1`,
      transport: network.transport('one'),
    })
    await leader.execute.open({ count: 20_000 })
    await using follower = await openStore(bank, { ...common, transport: network.transport('two') })
    const stop = new AbortController()
    const transferring = (async () => {
      for (let to = 1; !stop.signal.aborted; to++)
        await leader.execute.transfer({ from: 0, to: 19_999 - (to % 100) })
    })()
    const acknowledged = leader.offset

    const info = await backupStore(follower, `${path}/backup`)
    stop.abort()
    await transferring

    t.ok(info.offset >= acknowledged && info.offset < leader.offset, 'writes went on meanwhile')
    t.match(await stat(`${path}/backup`), { size: info.bytes })
    t.equal(info.clusterId, 'bank')
    t.same(await verifyBackup(`${path}/backup`), info)
    t.same(await verifyBackup(createReadStream(`${path}/backup`), { definition: bank }), info)
    await using restored = await restoreStore(bank, `${path}/backup`, await inMemory())
    const balances = [...restored.image.accounts].map(({ balance }) => balance)
    t.equal(balances.length, 20_000)
    t.equal(
      balances.reduce((sum, balance) => sum + balance),
      0,
    )
    t.equal(balances[0], -(info.offset - 20_000) / 2)

    await leader.close()
    await t.rejects(backupStore(follower, `${path}/backup`, { signal: AbortSignal.timeout(50) }), {
      name: 'TimeoutError',
    })
    t.same(await verifyBackup(`${path}/backup`), info, 'a failed backup leaves the previous one')
    t.same((await readdir(path)).toSorted(), ['1', 'backup'])
    t.ok((await backupStore(follower, `${path}/backup`, { allowStale: true })).offset >= info.offset)
  },
)

t.test('every flipped byte and every truncation is refused, and nothing is written', async (t) => {
  const path = t.testdir()
  await using store = await openBank(3)
  const whole = await bytesOf(store)
  const damaged: Buffer[] = [Buffer.concat([whole, Buffer.of(0)]), Buffer.from('a text file\n')]
  for (let at = 0; at < whole.length; at++)
    damaged.push(
      whole.subarray(0, at),
      Buffer.from(whole.map((byte, index) => (index === at ? byte ^ 0x10 : byte))),
    )

  const codes = new Set<unknown>()
  const note = (error: { code?: string }): unknown => codes.add(error.code)
  for (const bytes of damaged) {
    await verifyBackup(Readable.from([bytes])).then(() => codes.add('verified'), note)
    await restoreStore(bank, Readable.from([bytes]), { path: `${path}/new` }).then(
      () => codes.add('restored'),
      note,
    )
  }
  t.same([...codes], ['STORE_BACKUP_INVALID'])
  t.same(await readdir(path), [])
  t.ok(await verifyBackup(Readable.from([...whole].map((byte) => Buffer.of(byte)))), 'chunks of any size')
})

t.test('bad sources and destinations are reported', async (t) => {
  const path = t.testdir()
  await using store = await openBank(3)
  await t.rejects(backupStore(store, path), { code: 'STORE_BACKUP_IO', message: /not a regular file/ })
  await t.rejects(backupStore(store, `${path}/missing/backup`), {
    code: 'STORE_BACKUP_IO',
    message: /ENOENT/,
  })
  await t.rejects(verifyBackup(`${path}/missing`), { code: 'STORE_BACKUP_IO', message: /ENOENT/ })
  await t.rejects(backupStore(store, undefined as never), TypeError)
  await t.rejects(verifyBackup(Readable.from(['text'])), TypeError)
  const full = new Writable({ write: (_chunk, _encoding, done) => done(new Error('the bucket is full')) })
  await t.rejects(backupStore(store, full), { message: 'the bucket is full' })

  const other = { accounts: table(1, { id: z.int(), balance: z.string() }, { key: 'id' }) }
  await t.rejects(restoreStore(other, Readable.from([await bytesOf(store)]), { path: `${path}/new` }), {
    code: 'STORE_DEFINITION_CHANGED',
    message: /balance/,
  })
  await store.close()
  await t.rejects(backupStore(store, `${path}/backup`, { allowStale: true }), { code: 'STORE_CLOSED' })
  t.same(await readdir(path), [])
})

const things = table(
  1,
  { id: z.int(), at: z.date(), big: z.bigint(), raw: z.instanceof(Uint8Array), note: z.string() },
  { key: 'id' },
)
const total = value(2, z.int(), 0)
const put = command({ things, total }, things.fields, (tx, row) => {
  tx.things.set(row)
  tx.total.set(tx.things.size)
})
const sample = { things, total, put }
const row = { id: 1, at: new Date(0), big: 2n ** 70n, raw: Uint8Array.of(1, 2, 3), note: 'two\nlines' }
const exported =
  '{"type":"things","set":{"id":1,"at":"1970-01-01T00:00:00.000Z","big":"1180591620717411303424","raw":"AQID","note":"two\\nlines"}}\n' +
  '{"type":"total","set":1}\n'

t.test('a store is exported as JSON Lines', async (t) => {
  await using store = await openStore(sample, await inMemory())
  await store.execute.put(row)
  const out = new PassThrough()
  const [lines, info] = await Promise.all([text(out), exportStore(store, out)])
  t.equal(lines, exported)
  t.same(info, { offset: 2, lines: 2 })

  const web = new TransformStream<Uint8Array, Uint8Array>()
  const [bytes] = await Promise.all([buffer(web.readable), backupStore(store, web.writable)])
  t.match(await verifyBackup(Readable.from([bytes])), { offset: 2 }, 'web streams work too')
})

t.test('a backup of format version 1 stays readable', async (t) => {
  const fixture = join(import.meta.dirname, '../../fixtures/backup-1/sample.backup')
  const path = t.testdir()
  await using store = await restoreStore(sample, fixture, await inMemory())
  t.same([[...store.image.things], store.image.total], [[row], 1])
  await exportBackup(sample, fixture, `${path}/rows.jsonl`)
  t.equal(await readFile(`${path}/rows.jsonl`, 'utf8'), exported)
})

t.test('an export leaves standard output open', async (t) => {
  const stdout = new PassThrough()
  await using store = await openBank(1)
  const { restore } = t.intercept(process, 'stdout', { value: stdout })
  await exportStore(store, process.stdout).finally(restore)
  t.equal(stdout.writableEnded, false)
  t.match(String(stdout.read()), /^{"type":"accounts"/)
})
