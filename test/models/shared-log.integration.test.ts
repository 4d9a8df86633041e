import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import type { EntryName, LogEntry, PagedSharedLog, SharedLog } from '@quorate/store'
import { findEtcd, notInstalled as noEtcd, startEtcd } from '@quorate/testkit/etcd'
import { findPostgresql, notInstalled as noPostgresql, startPostgresql } from '@quorate/testkit/postgresql'
import { Pool } from 'pg'
import t, { type Test } from 'tap'
import type { VirtualTime } from '../../packages/sim/src/machine/virtual-time.ts'
import { Database } from '../../packages/sim/src/shared-log/database.ts'
import { EtcdClient } from '../../packages/store-etcd/src/client.ts'
import { EtcdLog } from '../../packages/store-etcd/src/etcd-log.ts'
import { PostgresqlLog } from '../../packages/store-postgresql/src/postgresql-log.ts'
import { type Call, compare, drawBytes, hastyClock } from './compare.ts'

type Log = SharedLog | PagedSharedLog

const timeoutMs = 60_000
/** It has the greatest length, and each kind of character that a name may have. */
const name = 'Store_0.-'.padEnd(50, 'x')

/** A backend chooses the size of its pages, so only all of them together can be compared. */
async function readFrom(log: Log, number: number): Promise<readonly LogEntry[]> {
  if ('read' in log) return log.read(number, Infinity)
  const { entries, hasMore } = await log.readPage(number)
  return hasMore ? [...entries, ...(await readFrom(log, entries.at(-1)!.number)).slice(1)] : entries
}

async function snapshotOf(log: Log) {
  const snapshot = await log.newestSnapshot()
  return snapshot && { at: snapshot.at, pieces: await Array.fromAsync(snapshot.pieces) }
}

async function draw(random: SeededRandom, model: Log): Promise<Call<Log>> {
  const names = (await readFrom(model, 0)).map(({ number, id }): EntryName => ({ number, id }))
  const [last, some] = [names.at(-1)!, random.pick(names)]
  const kind = random.pick(['append', 'append', 'append', 'append', 'read', 'read', 'snapshot', 'delete'])
  const number = random.upTo(last.number + 1)
  if (kind === 'read') return [[kind, number], (log) => readFrom(log, number)]
  if (kind === 'delete') return [[kind, number], (log) => log.deleteBefore(number)]
  if (kind === 'snapshot' && some.number > 0) {
    const pieces = Array.from({ length: 1 + random.upTo(3) }, () =>
      drawBytes(random, random.pick([99, 131_072]), 1),
    )
    // Two snapshots at one entry have the same contents.
    const isRepeated = some.number === (await model.newestSnapshot())?.at.number
    const save = async (log: Log) => {
      if (!isRepeated) await log.saveSnapshot(some, ReadableStream.from(pieces))
      return snapshotOf(log)
    }
    return [[kind, some], save]
  }
  const after = random.pick([last, last, last, last, some, { ...last, id: last.id + 1 }])
  const bytes = drawBytes(random, random.chance(0.1) ? 140_000 : 300)
  const entry = { number: after.number + 1, id: random.upTo(2 ** 26) * 2 ** 27 + random.upTo(2 ** 27), bytes }
  return [['append', after, entry], (log) => log.append(after, entry)]
}

/** @param restart - kills the server, starts it again and connects to it */
function compareWith(t: Test, restart: () => Promise<Log>) {
  const database = new Database(hastyClock as unknown as VirtualTime, seededRandom(1))
  const opened = async (log: Log) => (await log.open(), await readFrom(log, 0), log)
  return compare<Log>(t, {
    real: async () => opened(await restart()),
    model: () => opened(database.connect(hastyClock, () => 'healthy')),
    stop: (log) => log.close(),
    starts: 3,
    calls: 60,
    draw,
    contents: async (log) => [await readFrom(log, 0), await snapshotOf(log)],
  })
}

const skipsPostgresql = findPostgresql() === undefined && noPostgresql

t.test('the simulated database responds as PostgreSQL does', { skip: skipsPostgresql }, async (t) => {
  await using server = await startPostgresql()
  await compareWith(t, async () => {
    await server.kill()
    await server.start()
    const pool = new Pool(server.connection).on('error', () => undefined)
    return Object.assign(new PostgresqlLog(pool, name, timeoutMs), { close: () => pool.end() })
  })
})

t.test(
  'the simulated database responds as etcd does',
  { skip: findEtcd() === undefined && noEtcd },
  async (t) => {
    await using servers = await startEtcd()
    await compareWith(t, async () => {
      await servers.kill(0)
      await servers.start(0)
      const client = new EtcdClient({ endpoints: servers.endpoints }, timeoutMs)
      return new EtcdLog({ client, name, compacts: true, maxRequestBytes: 1_572_864 })
    })
  },
)
