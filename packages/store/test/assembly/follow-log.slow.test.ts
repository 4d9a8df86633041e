// Virtual time.
import { silentLogger, systemClock } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { command, openStore, type Ordering, table } from '../../src/index.ts'
import { followLog } from '../../src/assembly/follow-log.ts'
import { Replica } from '../../src/node/replica/replica.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import { threeNodes } from '../support/three-nodes.ts'
import { inMemory } from '../support/versions.ts'

const rows = table(1, { id: z.int(), code: z.int() }, { key: 'id', unique: ['code'] })
const codeOf = (id: number): number => (id * 7919) % 1_000_003
const put = command(
  { rows },
  { from: z.int(), count: z.int(), shift: z.int() },
  (tx, { from, count, shift }) => {
    for (let id = from; id < from + count; id++) tx.rows.set({ id, code: codeOf(id + shift) })
  },
)
const definition = { rows, put }
const ignore = (): void => undefined

for (const hasSnapshot of [false, true]) {
  t.test(
    `a node replays without indexes, and leads once they are built: snapshot ${hasSnapshot}`,
    async (t) => {
      const place = inMemory()
      const store = await openStore(definition, await place())
      await store.execute.put({ from: 0, count: 5000, shift: 0 })
      if (hasSnapshot) await store.snapshot()
      await store.execute.put({ from: 5000, count: 5000, shift: 0 })
      await store.close()

      const replica = new Replica({
        engine: engineOf(definition),
        clock: systemClock,
        onStep: ignore,
        onLoaded: ignore,
      })
      const seen = new Set<string>()
      const note = (what: string): void =>
        void seen.add(`${what} ${replica.lacksIndexes ? 'without' : 'with'} indexes`)
      const follower = {
        logger: silentLogger,
        apply: (batches: Parameters<Replica['apply']>[0]) => (replica.apply(batches), note('applies')),
        leadership: () => note('leads'),
        load: replica.load.bind(replica),
        snapshot: replica.snapshot.bind(replica),
        snapshotMade: ignore,
      }
      await followLog(((await place()) as { log: Ordering }).log, follower, replica)
      t.same([...seen], ['applies without indexes', 'leads with indexes'])
    },
  )
}

t.test(
  'a follower that starts during writes has complete indexes, and enforces them as the leader',
  async (t) => {
    const nodes = await threeNodes(t)
    await nodes.openAll(definition)
    for (let from = 0; from < 30_000; from += 5000)
      await nodes.node(3).execute.put({ from, count: 5000, shift: 0 })
    const done = new AbortController()
    const writing = (async () => {
      // Each round moves the same rows to other codes.
      for (let round = 1; !done.signal.aborted; round++)
        await nodes.node(3).execute.put({ from: 0, count: 300, shift: 30_000 + 300 * (round % 1000) })
    })()
    const restarted = await nodes.open(1, definition)
    t.equal(restarted.image.rows.lacksIndexes, false)
    done.abort()
    await writing
    await restarted.barrier()
    const expected = [...nodes.node(3).image.rows].toSorted((a, b) => a.code - b.code)
    t.equal(JSON.stringify([...restarted.image.rows.by('code')]), JSON.stringify(expected))
    await restarted.members.transferLeadership(1)
    await t.rejects(restarted.execute.put({ from: 500, count: 1, shift: 1 }), {
      code: 'STORE_UNIQUE_VIOLATION',
    })
  },
)

t.test('a backend that fails while the indexes are built fails the start', async (t) => {
  const place = inMemory()
  const store = await openStore(definition, await place())
  await store.execute.put({ from: 0, count: 9000, shift: 0 })
  await store.close()
  const { log } = (await place()) as { log: Ordering }
  const [failed, follow] = [Promise.withResolvers<Error>(), log.follow.bind(log)]
  const failure = new Error('the disk is gone')
  Object.assign(log, {
    failed: failed.promise,
    follow: (follower: never) => follow(follower).then(() => void setImmediate(failed.resolve, failure)),
  })
  await t.rejects(openStore(definition, { log }), failure)
})
