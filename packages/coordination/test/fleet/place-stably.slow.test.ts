import t, { type Test } from 'tap'
import { z } from 'zod'
import { addUnit, fleet, placeEvenly, placeStably } from '../../src/index.ts'
import { testFleet } from '../../src/testing/index.ts'
import { stably, virtualFleet } from '../support/virtual-fleet.ts'

/** A session timeout, the next heartbeat, and a hand-over. */
const lastingMs = 13_000
const shardOf = (unit: string) => unit.split('/')[0]
const replicas = (count: number): string[] => Array.from({ length: count }, (_, i) => `s${i >> 1}/${i % 2}`)
const areApart = (units: string[]): boolean => new Set(units.map(shardOf)).size === units.length

/** Members that have lasted, and run the units. */
async function settled(t: Test, members: number, units: number, placement = stably()) {
  const site = await virtualFleet(t, placement)
  const running = Array.from({ length: members }, (_, index) => site.start(`w${index}`))
  await site.clock.advance(lastingMs)
  await site.clock.settle(site.store.execute.add({ ids: replicas(units) }))
  await site.clock.advance(1_000)
  return { ...site, running, mostStarts: () => Math.max(...site.seen.starts.values()) }
}

for (const ids of ['new ids', 'one id'])
  t.test(`a worker that keeps dying under ${ids} restarts no unit, and holds no share back`, async (t) => {
    const { clock, start, loads, mostStarts } = await settled(t, 5, 60, stably(shardOf))
    const crashLoop = async (): Promise<void> => {
      for (const lifeMs of [1_000, 4_900, 200, 3_000, 4_900, 4_900, 1_000, 1_000, 4_900, 2_000]) {
        const worker = start(ids === 'one id' ? 'x' : `x${clock.now()}`)
        await clock.advance(lifeMs)
        worker.kill()
        await clock.advance(1_000)
      }
    }
    await crashLoop()
    t.equal(mostStarts(), 1)
    start('w5')
    await crashLoop()
    t.same(loads().slice(0, 6), [10, 10, 10, 10, 10, 10])
  })

for (const [members, apartMs] of [
  [30, 2_000],
  [30, 30_000],
  [5, 1_000],
] as const)
  t.test(
    `replacing ${members} workers ${apartMs} ms apart spreads restarts, loads and replicas`,
    async (t) => {
      const site = await settled(t, members, 600, stably(shardOf))
      const share = 600 / members
      for (const [index, worker] of site.running.entries()) {
        worker.stop()
        await site.clock.advance(500)
        site.start(`new${index}`)
        await site.clock.advance(apartMs - 500)
      }
      await site.clock.advance(lastingMs)
      t.ok(site.mostStarts() <= 10, `a unit has started ${site.mostStarts()} times`)
      t.ok(site.seen.maxLoad <= 3 * share, `a worker had ${site.seen.maxLoad} units`)
      t.same(
        site.loads(),
        site.running.map(() => share),
      )
      t.ok(site.owned().every(areApart))
    },
  )

t.test(
  'members that join in a row get their shares when they have lasted, and the wait writes nothing',
  async (t) => {
    const { clock, store, seen, start, loads, mostStarts } = await settled(t, 1, 60)
    for (const id of ['x', 'y', 'z']) {
      start(id)
      await clock.advance(1_000)
    }
    const before = [store.offset, seen.placements]
    await clock.advance(6_500)
    t.same([store.offset, seen.placements], before)
    t.same(loads(), [60, 0, 0, 0])
    await clock.advance(6_000)
    t.same([loads(), mostStarts()], [[15, 15, 15, 15], 2])
  },
)

t.test('a silent member gets no unit until it is heard again', async (t) => {
  const { clock, running, loads } = await settled(t, 3, 12)
  running[0]!.isMuted = true
  await clock.advance(3_600)
  running[2]!.stop()
  await clock.advance(300)
  t.same(loads(), [4, 8])
  running[0]!.isMuted = false
  await clock.advance(3_000)
  t.same(loads(), [6, 6])
})

t.test('a command drains a worker, and onChange continues what it leaves undone', async (t) => {
  const { clock, store, start, loads } = await settled(t, 2, 2_100)
  const drain = async (id: string, isDrained: boolean): Promise<number[]> => {
    await clock.settle(store.execute.drain({ id, isDrained }))
    await clock.advance(1_000)
    return loads()
  }
  t.same(await drain('w0', true), [0, 2_100], 'more than one step')
  await drain('x', true)
  start('x')
  await clock.advance(1_000)
  t.same(await drain('x', false), [0, 2_100, 0])
  await clock.advance(lastingMs)
  t.same(loads(), [0, 1_050, 1_050], 'a member that had not lasted')
  await drain('x', true)
  t.same(await drain('w1', true), [0, 0, 0], 'no eligible member')
})

t.test('no other placement is called because a member has lasted or is heard again', async (t) => {
  const { clock, seen, start } = await settled(t, 1, 4, (tx) => placeEvenly(tx.workers))
  const worker = start('x')
  await clock.advance(1_000)
  const { placements } = seen
  worker.isMuted = true
  await clock.advance(4_000)
  worker.isMuted = false
  await clock.advance(lastingMs)
  t.equal(seen.placements, placements)
})

t.test('isEligible gets the info, and invalid arguments are refused', async (t) => {
  const workers = fleet(1, { zone: z.string() })
  const run = async (options: object, givenAt?: object): Promise<unknown> => {
    const place = workers.onChange({ workers }, (tx, _change, at) => {
      addUnit(tx.workers, 'u')
      placeStably(tx.workers, (givenAt as typeof at) ?? at, {
        isEligible: ({ info }) => info.zone === 'eu',
        ...options,
      })
    })
    await using test = await testFleet({ workers, place }, 'workers')
    for (const zone of ['us', 'eu']) await test.join(zone, { zone })
    return test.running()
  }
  t.same(await run({}), { us: [], eu: ['u'] })
  await t.rejects(run({}, { groupOf: shardOf }), /the second argument must be `at`/)
  await t.rejects(run({ groupBy: shardOf }), /groupBy/)
  await t.rejects(run({ isEligible: async () => false }), /must be synchronous/)
  await t.rejects(run({ groupOf: (unit: string) => unit.split('/') }), /must return a string/)
})
