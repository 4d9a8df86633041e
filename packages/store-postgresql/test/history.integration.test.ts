import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { command, event } from '@quorate/store'
import { until } from '@quorate/testkit'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t from 'tap'
import { z } from 'zod'
import { nodeOf } from '../../store/src/api/node-of.ts'
import { range } from '../../store/test/support/ledger.ts'
import { forgetting, linesOf, people } from '../../store/test/support/people.ts'
import { kindsIn, plant, planted, plantedIn } from '../../store/test/support/planted-text.ts'
import { postgresql } from '../src/index.ts'
import { PostgresqlLog } from '../src/postgresql-log.ts'
import { openStore } from '../../store/test/support/patient.ts'

const skip = findPostgresql() === undefined && notInstalled
const server = skip ? undefined : await startPostgresql()
const pool = new Pool({ ...server?.connection }).on('error', () => undefined)
// `pool.end()` resolves before its connections have closed, so the server's stop may still reach them.
pool.on('error', () => undefined)
t.teardown(async () => {
  await pool.end()
  await server?.[Symbol.asyncDispose]()
})

const Noted = event(1, { user: z.string(), text: z.string() }, { tags: ({ user }) => [`user:${user}`] })
const notes = { Noted, note: command({ Noted }, Noted.fields, (tx, input) => tx.Noted(input)) }

async function numbersOf(store: string, condition = 'true'): Promise<number[]> {
  const text = `select number from quorate_log where store = $1 and number > 0 and ${condition} order by number`
  return (await pool.query(text, [store])).rows.map(({ number }) => Number(number))
}

/** The kinds of planted text in the whole database. */
function inDump(): string[] {
  const { host, user, database } = server!.connection
  const dump = execFileSync(join(findPostgresql()!, 'pg_dump'), ['-h', host, '-U', user, database], {
    encoding: 'utf8',
  })
  return kindsIn(
    Buffer.concat([...dump.matchAll(/\\x([0-9a-f]+)/g)].map(([, hex]) => Buffer.from(hex!, 'hex'))),
  )
}

t.test('a permanent history does not keep heartbeats', { skip }, async (t) => {
  const open = () =>
    openStore(notes, {
      log: postgresql({ pool, name: 'idle', pollIntervalMs: 50 }),
      history: 'permanent',
    })
  const heartbeats = () => numbersOf('idle', 'octet_length(bytes) <= 10')
  await using store = await open()
  await store.execute.note({ user: 'ann', text: 'first' })
  await until(async () => (await heartbeats()).length >= 2)
  for (const text of ['second', 'third']) {
    await store.execute.note({ user: 'ann', text })
    await store.snapshot()
  }
  t.same(await heartbeats(), [])
  await using later = await open()
  t.same(
    (await Array.fromAsync(later.events())).map(({ data }) => data.text),
    ['first', 'second', 'third'],
  )
})

t.test('a writer that has seen nothing after a gap cannot append into it', { skip }, async (t) => {
  const log = new PostgresqlLog(pool, 'gap', 5_000)
  await log.open()
  await log.readPage(0)
  const entry = (number: number, length: number) => ({ number, id: number, bytes: new Uint8Array(length) })
  for (const [index, length] of [20, 3, 3, 20, 3].entries())
    await log.append(entry(index, 0), entry(index + 1, length))
  await log.deleteHeartbeats(1, 5, 10)
  t.same(await numbersOf('gap'), [1, 4, 5])
  for (const number of [1, 2, 3]) t.equal(await log.append(entry(number, 0), entry(number + 1, 20)), false)
  t.match((await log.readPage(1)).entries, [{ id: 1 }, { id: 4 }, { id: 5 }])
})

t.test('after a purge, neither a dump nor an index has what was erased', { skip }, async (t) => {
  const path = t.testdir()
  const open = (index: string) =>
    openStore(people, {
      log: postgresql({ pool, name: 'people', listen: '127.0.0.1:0' }),
      history: 'permanent',
      indexPath: `${path}/${index}`,
    })
  await using leader = await open('leader')
  await using other = await open('other')
  await plant(other)
  await other.execute.forget(...forgetting(planted.tag))
  t.same(inDump(), ['tag', 'data', 'metadata', 'result', 'row', 'refusal'])
  await other.purge()
  t.same([inDump(), plantedIn(path)], [[], {}])
  await using later = await open('later')
  for (const store of [leader, other, later])
    t.same(await linesOf(store.events()), ['1 bob before', '3 nobody 5', '7 bob after', '9'])
})

t.test(
  'a purge that is killed at each step leaves nothing erased in a dump or an index',
  { skip },
  async (t) => {
    const [name, indexPath] = ['killed', t.testdir()]
    const open = () => openStore(people, { log: postgresql({ pool, name }), history: 'permanent', indexPath })
    {
      await using store = await open()
      await plant(store, 1_000)
      await store.execute.forget(...forgetting(planted.tag))
    }
    const program = [
      join(import.meta.dirname, 'support/purging-process.ts'),
      JSON.stringify(server!.connection),
    ]
    const killAt = (step: string): void => {
      const { signal, stderr } = spawnSync(process.execPath, [...program, name, indexPath, step], {
        encoding: 'utf8',
      })
      t.equal(signal, 'SIGKILL', `${step} ${stderr}`)
    }
    for (const step of ['begun', 'copying', 'switched', 'deleting']) killAt(step)
    t.same(inDump(), ['tag', 'data', 'metadata', 'result', 'row', 'refusal'])
    killAt('deleted')
    await using store = await open()
    await until(() => nodeOf(store, 'test').replicated().purge?.ready?.done.length === 1)
    t.same([inDump(), plantedIn(indexPath)], [[], {}])
    const before = range(1, 1_001).map((offset) => `${offset} bob before`)
    t.same(await linesOf(store.events()), [...before, '1002 nobody 5', '1006 bob after', '1008'])
  },
)
