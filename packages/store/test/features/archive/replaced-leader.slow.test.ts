// Virtual time.
import { silentLogger, sleep, systemClock } from '@quorate/base'
import t, { type Test } from 'tap'
import { unseal } from '../../../src/features/archive/format/envelope.ts'
import { advanceStore, openStore, restoreStore, sharedOrdering } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { archived, contentsOf, MemoryBucket } from '../../support/archiving.ts'
import { people } from '../../support/people.ts'
import { SharedTable } from '../../support/shared-table.ts'
import { inside } from '../../support/inside.ts'

// tap's limit counts virtual time too.
const timeout = 86_400_000
t.setTimeout(timeout)

const retainMs = 120_000
const away = () => Promise.reject(new Error('the database is away'))

/** A leader on a shared log that has archived a row, and has then lost its database. */
async function cutOffLeader(t: Test, text: string) {
  const table = new SharedTable(() => 0.5)
  const { objects } = new MemoryBucket()
  const open = async (maxBacklogBytes: number, connection = table.log()) => {
    const bucket = Object.assign(new MemoryBucket(), { objects })
    const archive = { bucket, retainDays: retainMs / 86_400_000, baseIntervalMs: 60_000, maxBacklogBytes }
    const store: Any = await openStore(people, {
      log: sharedOrdering(connection),
      logger: silentLogger,
      archive,
    })
    t.teardown(() => store.close())
    return { bucket, store, set: (text: string, user = 'ann') => store.execute.describe({ user, text }) }
  }
  const connection = table.log({ hears: false })
  const former = await open(1_000_000, connection)
  for (const each of ['first', text]) await former.set(each).then(() => archived(former.store))
  const working = { ...connection }
  Object.assign(connection, { read: away, append: away })
  const written: string[] = []
  const put = former.bucket.put.bind(former.bucket)
  former.bucket.put = (name, bytes) => put(name, bytes).then(() => void written.push(name))
  return {
    former,
    table,
    /** The bases and chunks that it has written since. */
    written: () => written.filter((name) => /^(bases|chunks)/.test(name)),
    reconnect: () => Object.assign(connection, working),
    openSuccessor: () => open(20_000),
    holds: (text: string) =>
      [...objects].some(([name, bytes]) => Buffer.from(unseal(name, bytes, undefined)).includes(text)),
    restore: (source = {}): Promise<Any> =>
      restoreStore(people, { bucket: former.bucket, ...source }, { path: t.testdir() }),
  }
}

/** Begins a run of which the former leader knows nothing. */
async function leaveGap({ bucket, set, store }: Any) {
  bucket.isAway = true
  for (let count = 0; count < 8; count++) await set(String(count).repeat(5_000), 'bob')
  bucket.isAway = false
  await archived(store)
}

/** Replaces the row, and lets every earlier point expire. */
async function outlast({ set }: Any) {
  for (let count = 0; count < 6; count++)
    await set(String(count)).then(() => sleep(systemClock, retainMs / 2))
}

t.test('a replaced leader writes no base of its old state', { timeout }, async (t) => {
  const { former, openSuccessor, written, holds, restore } = await cutOffLeader(t, 'a secret')
  const successor = await openSuccessor()
  await leaveGap(successor)
  await outlast(successor)
  t.same(written(), [])
  t.notOk(holds('a secret'))
  await t.rejects(restore({ until: former.store.offset }), { code: 'STORE_ARCHIVE_GAP' })
})

t.test('a replaced leader does not bring back its expired lineage', { timeout }, async (t) => {
  const { former, table, openSuccessor, holds } = await cutOffLeader(t, 'a secret')
  former.bucket.isAway = true
  await advanceStore(people, { log: sharedOrdering(table.log()) })
  await outlast(await openSuccessor())
  t.notOk(holds('a secret'))
  former.bucket.isAway = false
  await sleep(systemClock, retainMs)
  t.notOk(holds('a secret'))
})

for (const hasGap of [false, true])
  t.test(
    `a replaced leader that catches up ${hasGap ? 'after' : 'without'} a gap writes nothing that has expired`,
    async (t) => {
      const { former, openSuccessor, reconnect, written, holds, restore } = await cutOffLeader(t, 'second')
      const successor = await openSuccessor()
      await successor.set('a secret')
      if (hasGap) await leaveGap(successor)
      await outlast(successor)
      // The database returns while the archiver's loops wait at their barriers, and not between two attempts.
      const earlier = written()
      const confirm = inside(former.store).confirm.bind(inside(former.store))
      const returned = sleep(systemClock, 60_000).then(reconnect)
      inside(former.store).confirm = (options: object) => returned.then(() => confirm(options))
      await sleep(systemClock, 90_000)
      t.equal(former.store.offset, successor.store.offset)
      t.same(written(), earlier)
      t.notOk(holds('a secret'))
      await former.set('last').then(() => archived(former.store))
      await using restored = await restore()
      t.strictSame(await contentsOf(restored), await contentsOf(former.store))
    },
  )
