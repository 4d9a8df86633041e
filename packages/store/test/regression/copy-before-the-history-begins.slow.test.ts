// Virtual time.
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { backupStore, moveStore, restoreStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { archived, MemoryBucket } from '../support/archiving.ts'
import { people } from '../support/people.ts'
import { delayHistory } from '../support/slow-history.ts'
import { threeNodes } from '../support/three-nodes.ts'
import { inside } from '../support/inside.ts'

const permanent = { history: 'permanent' } as const
const textsOf = async (store: Any) =>
  (await Array.fromAsync<Any>(store.events({}))).map(({ data }) => data.text)
const elected = (store: Any) => until(() => store.members.view().leaderId !== undefined)

/** Two voters. Their leader acknowledges an event well before it switches the history on. */
async function newQuorum(t: Test, first: object, second: object = first, delayMs = 2_000) {
  delayHistory(t, delayMs)
  const nodes = await threeNodes(t)
  const peers = { 1: nodes.peers[1], 2: nodes.peers[2] }
  const open = (id: number, options: object) =>
    nodes.open(id, people, { peers, commandTimeoutMs: 8_000, ...options })
  const [store] = await Promise.all([open(1, first), open(2, second)])
  await elected(store)
  await store.execute.note({ user: 'ann', text: 'first' })
  return { ...nodes, store, root: `${t.testdirName}/copies` }
}

for (const [name, options] of Object.entries({ 'with the option': permanent, 'without it': {} }))
  t.test(`a move and a backup by a node ${name} have the first event of a new quorum`, async (t) => {
    const { store, root } = await newQuorum(t, options, permanent)
    const [moved] = await Promise.all([
      moveStore(store, { path: `${root}/moved` }),
      backupStore(store, `${root}.backup`),
    ])
    await using _ = moved
    await using restored = await restoreStore(people, `${root}.backup`, { path: `${root}/restored` })
    t.same([await textsOf(moved), await textsOf(restored)], [['first'], ['first']])
  })

t.test('the first point of an archive has the first event of a new quorum', async (t) => {
  const bucket = new MemoryBucket()
  // The history begins after 30 s. Until then, a premature base would be written, and reported even by a follower.
  const { store, root } = await newQuorum(
    t,
    { ...permanent, archive: { bucket }, commandTimeoutMs: 120_000 },
    undefined,
    30_000,
  )
  const offset = await archived(store)
  await using restored = await restoreStore(people, { bucket, until: offset }, { path: `${root}/restored` })
  t.same(await textsOf(restored), ['first'])
})

t.test('a backup with allowStale does not wait for the history, and warns', async (t) => {
  const { store, logged, root } = await newQuorum(t, permanent)
  await backupStore(store, `${root}.backup`, { allowStale: true })
  t.match(
    logged.filter(({ message }) => message.includes('no events')),
    [{ code: 'STORE_HISTORY_DISABLED', message: /^the backup .*allowStale/ }],
  )
})

t.test(
  'a backup and a move of a quorum that wants no history neither wait for it nor switch it on',
  async (t) => {
    const { store, node, logged, root } = await newQuorum(
      t,
      { commandTimeoutMs: 3_600_000 },
      undefined,
      900_000,
    )
    for (const id of [1, 2]) await backupStore(node(id), `${root}.backup`)
    await using moved: Any = await moveStore(store, { path: `${root}/moved` })
    t.same(
      [node(1), node(2), moved].map((each) => inside(each).replicated().history),
      [undefined, undefined, undefined],
    )
    t.notOk(logged.some(({ message }) => /history/.test(message)))
  },
)
