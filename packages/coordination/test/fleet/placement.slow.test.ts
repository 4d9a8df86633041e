import { once } from 'node:events'
import { seededRandom } from '@quorate/base/testing'
import { again, command, table } from '@quorate/store'
import t from 'tap'
import { z } from 'zod'
import { addUnit, assignUnit, fleet, placeEvenly, removeUnit } from '../../src/index.ts'
import { testFleet } from '../../src/testing/index.ts'

const workers = fleet(1, { zone: z.string().default('eu') }, { sessionTimeoutMs: 2_000 })
const ids = { ids: z.array(z.string()) }
const add = command({ workers }, ids, (tx, input) => input.ids.forEach((id) => addUnit(tx.workers, id)))
const remove = command({ workers }, { id: z.string() }, (tx, { id }) => removeUnit(tx.workers, id))
const move = command({ workers }, { id: z.string(), to: z.string().optional() }, (tx, { id, to }) =>
  assignUnit(tx.workers, id, to),
)
const manual = { workers, add, remove, move }
const even = { ...manual, place: workers.onChange({ workers }, (tx) => placeEvenly(tx.workers)) }
const numbered = (count: number) => Array.from({ length: count }, (_, index) => `u${index}`)

t.test('the even placement follows joins, stops and losses', async (t) => {
  await using test = await testFleet(even, 'workers')
  await test.store.execute.add({ ids: ['1', '2', '3', '4'] })
  await test.join('a')
  t.same(test.running(), { a: ['1', '2', '3', '4'] })
  await test.join('b')
  t.same(test.running(), { a: ['3', '4'], b: ['1', '2'] })
  await test.join('c')
  t.same(test.running(), { a: ['4'], b: ['1', '2'], c: ['3'] })
  await test.lose('b')
  t.same(test.running(), { a: ['1', '4'], c: ['2', '3'] })
  await test.stop('a')
  t.same(test.running(), { c: ['1', '2', '3', '4'] })
  await test.stop('c')
  const { members, assignments, loads, units } = test.store.image.workers
  t.same([members.size, assignments.size, loads.size, units.size], [0, 0, 0, 4])
})

t.test('the placement runs for a unit that assignUnit adds without a member', async (t) => {
  await using test = await testFleet(even, 'workers')
  await test.join('a')
  await test.store.execute.move({ id: 'x' })
  await test.advance()
  t.same(test.running(), { a: ['x'] })
})

t.test('the even placement moves no more units than it must', async (t) => {
  const random = seededRandom(7)
  await using test = await testFleet(even, 'workers')
  await test.store.execute.add({ ids: numbered(23) })
  await test.join('first')
  for (let step = 0; step < 14; step++) {
    const before = test.running()
    const names = Object.keys(before)
    const leaver =
      names.length > 1 && random() < 0.35 ? names[Math.floor(random() * names.length)] : undefined
    await (leaver === undefined ? test.join(`m${step}`) : test.stop(leaver))
    const after = Object.entries(test.running())
    const sizes = after.map(([, units]) => units.length)
    const moved = after.flatMap(([id, units]) => units.filter((unit) => !before[id]?.includes(unit)))
    t.ok(Math.max(...sizes) - Math.min(...sizes) <= 1)
    t.equal(after.flatMap(([, units]) => units).length, 23)
    t.equal(moved.length, leaver === undefined ? Math.floor(23 / after.length) : before[leaver]!.length)
  }
})

t.test('more units than fit one transaction are placed, handed over and freed in steps', async (t) => {
  await using test = await testFleet(even, 'workers')
  await test.store.execute.add({ ids: numbered(2_300) })
  await test.join('a')
  await test.join('b')
  t.same(
    Object.values(test.running()).map(({ length }) => length),
    [1_150, 1_150],
  )
  await test.lose('a')
  t.equal(test.running().b!.length, 2_300)
  t.equal(test.store.image.workers.members.size, 1)
})

t.test('a command assigns, moves, unassigns and removes a unit', async (t) => {
  await using test = await testFleet(manual, 'workers')
  const { execute, attempt } = test.store
  await test.join('a')
  await test.join('b')
  const after = async (done: Promise<unknown>) => {
    await done
    await test.advance()
    return test.running()
  }
  t.same(await after(execute.move({ id: 'x', to: 'a' })), { a: ['x'], b: [] })
  t.same(await after(execute.add({ ids: ['x'] })), { a: ['x'], b: [] }, 'adding it again changes nothing')
  t.same(await after(execute.move({ id: 'x', to: 'b' })), { a: [], b: ['x'] })
  t.match(await attempt.move({ id: 'x', to: 'c' }), { code: 'member-not-online', details: { member: 'c' } })
  t.same(await after(execute.move({ id: 'x' })), { a: [], b: [] })
  t.same([...test.store.image.workers.units], [{ id: 'x', isRemoved: false }])
  await after(execute.move({ id: 'x', to: 'a' }))
  t.same(await after(execute.remove({ id: 'x' })), { a: [], b: [] })
  t.equal(test.store.image.workers.units.size, 0)
  await t.rejects(execute.move({ id: 'x'.repeat(256) }), { message: /at most 255 bytes/ })
})

t.test('a placement is told of each change once, in a transaction with its own tables', async (t) => {
  const told = table(2, { at: z.int(), what: z.string() }, { key: 'at' })
  const place = workers.onChange({ workers, told }, (tx, change, at) => {
    for (const kind of ['joined', 'stopping', 'left', 'lost'] as const)
      for (const { id, info } of change[kind])
        tx.told.set({ at: at.offset, what: `${id} ${info.zone} ${kind}` })
    if (change.lost.length > 0) tx.told.set({ at: at.offset, what: `unplaced ${change.unplaced.join()}` })
    placeEvenly(tx.workers)
  })
  await using test = await testFleet({ ...manual, told, place }, 'workers')
  await test.store.execute.add({ ids: ['1', '2'] })
  await test.join('a', { zone: 'us' })
  await test.join('b')
  await test.lose('a')
  await test.stop('b')
  t.same(
    [...test.store.image.told].map(({ what }) => what),
    ['a us joined', 'b eu joined', 'a us lost', 'unplaced 2', 'b eu stopping', 'b eu left'],
  )
  const { offset } = test.store
  await test.advance(5_000)
  t.equal(test.store.offset, offset)
})

t.test('a placement that throws gets the same change again, and does not keep sessions alive', async (t) => {
  const joined: string[] = []
  let isBroken = false
  const place = workers.onChange({ workers }, (_, change) => {
    if (isBroken) throw new Error('a bug')
    joined.push(...change.joined.map(({ id }) => id))
  })
  await using test = await testFleet({ workers, place }, 'workers')
  await test.join('a')
  isBroken = true
  await t.rejects(test.join('b'), { message: /a bug/ })
  await test.lose('a').catch(() => undefined)
  t.same(
    [...test.store.image.workers.members].map(({ id }) => id),
    ['b'],
  )
  await test.advance(30_000).catch(() => undefined)
  t.match((await test.store.status()).problems, [
    { code: 'STORE_PERIODIC_COMMAND_FAILED', message: /place.*a bug/ },
  ])
  isBroken = false
  await test.advance()
  t.same(joined, ['a', 'b'])
})

t.test('a placement that returns again is called again', async (t) => {
  const place = workers.onChange({ workers }, (tx, { unplaced: [unit] }) => {
    if (unit === undefined || tx.workers.members.get('a')?.state !== 'online') return undefined
    return assignUnit(tx.workers, unit, 'a') ?? again
  })
  await using test = await testFleet({ ...manual, place }, 'workers')
  await test.store.execute.add({ ids: ['1', '2', '3'] })
  await test.join('a')
  t.same(test.running(), { a: ['1', '2', '3'] })
})

t.test('a placement sees the failures of a unit, and can move it', async (t) => {
  const place = workers.onChange({ workers }, (tx) => {
    for (const { unit, count } of Array.from(tx.workers.failures))
      if (count >= 3) assignUnit(tx.workers, unit, 'b')
  })
  await using test = await testFleet({ ...manual, place }, 'workers')
  const tokens: number[] = []
  await test.join('a', {}, (_, { token }) => {
    tokens.push(token)
    throw new Error('no disk')
  })
  await test.join('b', {}, (_, { token, signal }) => {
    tokens.push(token)
    return once(signal, 'abort')
  })
  await test.store.execute.move({ id: 'x', to: 'a' })
  await test.advance(50)
  t.same([...test.store.image.workers.failures], [{ unit: 'x', member: 'a', count: 1, error: 'no disk' }])
  await test.advance(2_000)
  t.same(test.running(), { a: [], b: ['x'] })
  t.equal(test.store.image.workers.failures.size, 0)
  t.equal(tokens.length, 4)
  t.same(
    tokens,
    [...new Set(tokens)].toSorted((a, b) => a - b),
  )
})

t.test('a unit whose row a command has deleted gets no second owner', async (t) => {
  const drop = command({ workers }, {}, (tx) => tx.workers.units.delete('x'))
  await using test = await testFleet({ ...manual, drop }, 'workers')
  await test.join('a')
  await test.join('b')
  await test.store.execute.move({ id: 'x', to: 'a' })
  await test.store.execute.drop()
  await t.rejects(test.store.execute.move({ id: 'x', to: 'b' }), { code: 'STORE_UNIQUE_VIOLATION' })
  await test.lose('a')
  await test.store.execute.move({ id: 'x', to: 'b' })
  await test.advance()
  t.same(test.running(), { b: ['x'] })
})

t.test('mistakes in a definition are reported', async (t) => {
  t.throws(() => fleet(1, {}, { sessionTimeoutMs: 5 }), TypeError)
  t.throws(() => workers.onChange({}, () => undefined), /including this fleet/)
  t.throws(() => placeEvenly({} as never), /tx\.workers/)
  const other = workers.onChange({ workers }, () => undefined)
  await using two = await testFleet({ ...even, other }, 'workers')
  await t.rejects(two.advance(), /only one/)
  const pinned = workers.onChange({ workers }, (tx) => assignUnit(tx.workers, 'x', 'nobody'))
  await using refusing = await testFleet({ workers, pinned }, 'workers')
  await t.rejects(refusing.advance(), /the placement has refused: member-not-online/)
  const slow = workers.onChange({ workers }, (async () => undefined) as never)
  await using awaiting = await testFleet({ workers, slow }, 'workers')
  await t.rejects(awaiting.join('a'), /synchronous/)
})
