// Virtual time.
import { createWriteStream, readdirSync } from 'node:fs'
import { PassThrough } from 'node:stream'
import { text } from 'node:stream/consumers'
import { silentLogger } from '@quorate/base'
import t, { type Test } from 'tap'
import { nodeOf } from '../../../src/api/node-of.ts'
import { backupStore, exportEvents, openStore, restoreStore } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { afterPage } from '../../support/after-page.ts'
import { forgetting, linesOf, people } from '../../support/people.ts'
import { threeNodes } from '../../support/three-nodes.ts'

const history = 'permanent'

/** Ann has events in the first page of a read, and in the last. */
async function fill(store: Any, filler = 'x') {
  for (const last of [false, true]) {
    await store.execute.note({ user: 'ann', text: 'a' })
    await store.execute.pay({ user: 'ann', cents: 500 })
    for (let round = 0; round < (last ? 0 : 20); round++)
      await store.execute.noteMany({ user: 'bob', text: filler, count: 60 })
  }
  await store.execute.describe({ user: 'ann', text: 'row' })
  return store
}

const filled = async (t: Test, filler?: string) =>
  fill(await openStore(people, { path: `${t.testdir()}/store`, history }), filler)

const contentsOf = async (store: Any) => ({
  events: await linesOf(store.events({ erasures: true })),
  masked: await linesOf(store.events({ tags: ['user:nobody'] })),
  rows: [...store.image.profiles],
})

async function assertRestoresAs(t: Test, store: Any): Promise<void> {
  const { testdirName: root } = t
  await using restored = await restoreStore(people, `${root}/backup`, { path: `${root}/restored` })
  t.same(await contentsOf(restored), await contentsOf(store))
}

t.test('a backup is extended past an erasure, also if a purge replaces the index', async (t) => {
  await using store = await filled(t)
  afterPage(t, 1, () => store.execute.forget(...forgetting('ann')).then(() => store.purge()))
  t.equal((await backupStore(store, `${t.testdirName}/backup`)).offset, store.offset)
  await assertRestoresAs(t, store)
})

t.test('a backup ends while an erasure follows every page', async (t) => {
  await using store = await filled(t)
  const states = new Map<number, unknown>()
  let after = 1_200
  const stop = afterPage(t, undefined, async () => {
    await store.execute.expire({}, { erase: { types: ['Noted'], after: --after, until: after + 1 } })
    states.set(store.offset, await contentsOf(store))
  })
  const { offset } = await backupStore(store, `${t.testdirName}/backup`)
  stop()
  await using restored = await restoreStore(people, `${t.testdirName}/backup`, {
    path: `${t.testdirName}/to`,
  })
  t.same(await contentsOf(restored), states.get(offset))
})

t.test('a large backup passes through a file that has no name', async (t) => {
  await using store = await filled(t, 'x'.repeat(16_000))
  afterPage(t, 18, () => store.execute.forget(...forgetting('ann')))
  await backupStore(store, `${t.testdirName}/backup`)
  t.same(readdirSync(t.testdirName), ['backup', 'store'])
  await assertRestoresAs(t, store)
})

for (const step of ['open', 'append', 'read'])
  t.test(`a copy whose temporary file fails at ${step} warns, and fails only on an erasure`, async (t) => {
    const warnings: unknown[] = []
    const logger = { ...silentLogger, warn: ({ code }: Any) => void warnings.push(code) }
    await using store = await fill(await openStore(people, { path: `${t.testdir()}/store`, history, logger }))
    const place: Any = nodeOf(store, 'test').parts.scratchPlace
    const [{ open }, fail] = [place, () => Promise.reject(new Error('EIO'))]
    place.tuning = { heapBytes: 0, pageEvents: 500 }
    place.open = step === 'open' ? fail : async () => ({ ...(await open()), [step]: fail })
    await backupStore(store, createWriteStream(`${t.testdirName}/backup`))
    await assertRestoresAs(t, store)
    t.same(warnings, ['STORE_SCRATCH_FAILED'])
    afterPage(t, 1, () => store.execute.forget(...forgetting('ann')))
    await t.rejects(exportEvents(store, new PassThrough().resume()), { code: 'STORE_SCRATCH_FAILED' })
  })

t.test('a node without an index backs up a state that the store has had', async (t) => {
  const nodes = await threeNodes(t)
  await nodes.openAll(people, () => ({ history }))
  const store = await fill(nodes.node(3))
  await using observer = await openStore(people, { peers: nodes.peers })
  afterPage(t, 1, () => store.execute.forget(...forgetting('ann')))
  await backupStore(observer, `${t.testdirName}/backup`)
  await assertRestoresAs(t, store)
})

for (const query of [{}, { tags: ['user:nobody'] }, { after: 1, backwards: true, limit: 1_201 }])
  t.test(`an export of ${JSON.stringify(query)} has the events of one offset`, async (t) => {
    await using store = await filled(t)
    const out = new PassThrough()
    afterPage(t, 1, () => store.execute.forget(...forgetting('ann')))
    await store.execute.pay({ user: 'nobody', cents: 1 })
    const [{ offset }, lines] = await Promise.all([exportEvents(store, out, query), text(out)])
    t.equal(offset, store.offset)
    const exported = lines
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
    t.same(await linesOf(exported as Any), await linesOf(store.events(query)))
  })

t.test('an erasure that is repeated with its offset spares the later events of that person', async (t) => {
  await using store = await filled(t)
  await backupStore(store, `${t.testdirName}/old`)
  await store.execute.forget(...forgetting('ann'))
  const until = store.offset
  await store.execute.note({ user: 'ann', text: 'back' })
  await backupStore(store, `${t.testdirName}/new`)
  for (const [name, lines] of [
    ['old', []],
    ['new', [`${until + 1} ann back`]],
  ] as const) {
    await using restored = await restoreStore(people, `${t.testdirName}/${name}`, {
      path: `${t.testdirName}/${name}-store`,
    })
    await restored.execute.expire({}, { erase: { tags: ['user:ann'], until } })
    t.same(await linesOf(restored.events({ tags: ['user:ann'] })), lines)
  }
})
