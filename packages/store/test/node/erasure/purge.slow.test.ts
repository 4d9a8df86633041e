// Virtual time.
import { createLog, openLog, openSnapshots } from '@quorate/log'
import { openMemoryLog } from '@quorate/log/memory'
import { until } from '@quorate/testkit'
import t from 'tap'
import { nodeOf } from '../../../src/api/node-of.ts'
import { localOrdering } from '../../../src/backends/local/local-ordering.ts'
import { connectStore, moveStore, openStore, sharedOrdering } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { forgetting, lastNotes, linesOf, people } from '../../support/people.ts'
import { kindsIn, plant, planted, plantedIn } from '../../support/planted-text.ts'
import { SharedTable } from '../../support/shared-table.ts'
import { threeNodes } from '../../support/three-nodes.ts'
import { captureWarnings } from '../../support/warnings.ts'
import { readBatch } from '../../../src/protocol/batch-codec.ts'
import { inside } from '../../support/inside.ts'

const history = 'permanent'
const kept = ['1 bob before', '3 nobody 5', '7 bob after', '9']
const purged = { code: 'STORE_RESULT_PURGED' }

t.test('a purge leaves no file with what was erased, and keeps everything else', async (t) => {
  const [path, gauges] = [t.testdir(), new Map<string, number[]>()]
  const set = (name: string, value: number) => void gauges.set(name, [...(gauges.get(name) ?? []), value])
  const metrics = { set, add() {}, record() {} }
  await using store = await openStore(people, { path, history, metrics, keepHistoryBytes: Infinity })
  await plant(store)
  const view = await store.project(lastNotes)
  await store.execute.forget(...forgetting(planted.tag))
  t.match(Object.keys(plantedIn(path)).join(), /checkpoint.*events.*receipts/)
  await store.purge()
  await view.close()
  t.same(plantedIn(path), {})
  await until(() => gauges.get('store_purge_steps_remaining')?.slice(-3).join() === '2,1,0')
  t.match(gauges.get('store_unpurged_since_ms'), { length: 2, 1: 0 })
  await store.close()
  await using again = await openStore(people, { path })
  t.same(await linesOf(again.events()), kept)
  t.match(await Array.fromAsync(again.events({ after: 6, limit: 1 })), [{ metadata: { by: 'bob' } }])
  t.same([...again.image.profiles], [{ user: 'bob', text: 'stays' }])
  await t.rejects(
    again.execute.note({ user: planted.tag, text: planted.result }, { idempotencyKey: planted.key }),
    purged,
  )
  await t.rejects(again.execute.expire({}, { unchanged: { after: 5, tags: ['none'] } }), {
    code: 'STORE_CONDITION_FAILED',
  })
  for (const _ of [1, 2])
    t.equal(await again.execute.note({ user: 'x', text: 'y' }, { idempotencyKey: 'new' }), 'y')
})

t.test('a purge begins by itself after purgeAfterMs', async (t) => {
  const path = t.testdir()
  await using store = await openStore(people, { path, history, purgeAfterMs: 200 })
  await plant(store)
  await store.execute.forget(...forgetting(planted.tag))
  await until(() => nodeOf(store, 'test').replicated().purge?.ready?.done.length === 1)
  t.same(plantedIn(path), {})
})

t.test('the target of a move purges what a failed attempt has left of erased events', async (t) => {
  const root = t.testdir()
  await using store = await openStore(people, { path: `${root}/source`, history })
  await plant(store)
  const node: Any = nodeOf(store, 'test')
  const moveTo = node.moveTo.bind(node)
  node.moveTo = (copy: Any, ...rest: Any[]) => {
    const written = copy.written.bind(copy)
    copy.written = () => written().then(() => store.execute.forget(...forgetting(planted.tag)))
    return moveTo(copy, ...rest)
  }
  await t.rejects(moveStore(store, { path: `${root}/target` }), { code: 'STORE_COPY_FAILED' })
  node.moveTo = moveTo
  await store.purge()
  t.notSame(plantedIn(`${root}/target`), {})
  await using moved = await moveStore(store, { path: `${root}/target`, purgeAfterMs: 0 })
  await until(() => nodeOf(moved, 'test').replicated().purge?.ready?.done.length === 1)
  t.same(plantedIn(root), {})
})

t.test('a store without a history loses its deleted rows, on a plain log too', async (t) => {
  const path = t.testdir()
  await createLog({ path: `${path}/log` })
  await using log = await openLog({ path: `${path}/log` })
  await using snapshots = await openSnapshots({ directory: `${path}/snapshots` })
  for (const options of [
    () => ({ path: `${path}/alone` }),
    () => ({ log: localOrdering({ log, snapshots }) }),
  ]) {
    await using store = await openStore(people, options())
    for (const user of [planted.tag, 'bob']) await store.execute.describe({ user, text: 'text' })
    await store.snapshot()
    await store.execute.forget({ user: planted.tag })
    t.not(Object.keys(plantedIn(path)).length, 0)
    await store.purge()
    t.same(plantedIn(path), {})
    await store.close()
    await using again = await openStore(people, options())
    t.same([...again.image.profiles], [{ user: 'bob', text: 'text' }])
  }
  await using other = await openMemoryLog()
  await using unsupported = await openStore(people, {
    log: localOrdering({ log: other }),
  })
  await t.rejects(unsupported.purge(), { code: 'STORE_PURGE_UNSUPPORTED' })
})

t.test('on a shared log, the entries go, and a process that was away replaces its index', async (t) => {
  const [table, path, warnings] = [new SharedTable(() => 0.5), t.testdir(), captureWarnings(t)]
  const open = (name: string) =>
    openStore(people, {
      log: sharedOrdering(table.log(), { pollIntervalMs: 50 }),
      history,
      indexPath: `${path}/${name}`,
    })
  const inTable = () =>
    kindsIn(Buffer.concat([...table.entries.map(({ bytes }) => bytes), ...table.snapshot!.pieces]))
  await using store = await open('a')
  await plant(store)
  await using away = await open('b')
  await linesOf(away.events())
  await away.close()
  await store.execute.forget(...forgetting(planted.tag))
  t.same(inTable(), ['tag', 'data', 'metadata', 'result', 'row', 'refusal'])
  await store.purge()
  t.same([inTable(), plantedIn(`${path}/a`)], [[], {}])
  await using returned = await open('b')
  t.same(await linesOf(returned.events()), kept)
  await until(() => Object.keys(plantedIn(path)).length === 0)
  t.same([returned.restoredAt, warnings], [0, []])
})

t.test('a member that is away is named, and purges when it returns', async (t) => {
  const nodes = await threeNodes(t)
  const options = { history }
  await nodes.openAll(people, () => options)
  await plant(nodes.node(1))
  await nodes.node(1).close()
  await using client = connectStore(people, { peers: [nodes.peers[3]] })
  await client.execute.forget(...forgetting(planted.tag))
  await t.rejects(client.purge(), { code: 'STORE_PURGE_INCOMPLETE', details: { members: [1] } })
  t.same([...new Set(Object.keys(plantedIn(t.testdirName)).map((file) => file[0]))], ['1'])
  const returned: Any = await nodes.open(1, people, options)
  await until(() => inside(returned).replicated().purge?.ready?.done.length === 3)
  t.same(plantedIn(t.testdirName), {})
  t.same(await linesOf(returned.events()), kept)
  t.same(nodes.logged, [])
})

t.test('a purge ends although no term lasts for a copy of all receipts', async (t) => {
  const table = new SharedTable(() => 0.5)
  const open = (): Promise<Any> => openStore(people, { log: sharedOrdering(table.log()), history })
  await using first = await open()
  await using second = await open()
  const note = (number: number) =>
    first.execute.note({ user: 'bob', text: '' }, { idempotencyKey: `${number}` })
  await Promise.all(Array.from({ length: 1_500 }, (_, number) => note(number)))
  await first.execute.note({ user: 'ann', text: '' })
  await first.execute.forget(...forgetting('ann'))
  // Each process ends its term at its third import, and the other takes over for a write.
  let imports = 0
  for (const [store, other] of [
    [first, second],
    [second, first],
  ]) {
    const { ordering } = inside(store).parts
    const append = ordering.append.bind(ordering)
    ordering.append = (bytes: Uint8Array) => {
      if (readBatch(bytes).history?.mark?.kind !== 'import' || ++imports % 3 > 0) return append(bytes)
      void other.execute.pay({ user: 'cy', cents: 1 })
      return true
    }
  }
  await first.purge({ signal: AbortSignal.timeout(30_000) })
  for (const number of [0, 700, 1_499]) await t.rejects(note(number), purged)
})
