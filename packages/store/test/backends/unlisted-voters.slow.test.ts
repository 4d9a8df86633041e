// Virtual time.
import { rm } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import t from 'tap'
import { backupStore, moveStore, openStore, restoreStore } from '../../src/index.ts'
import { counted } from '../support/client-site.ts'
import { closeAll, diskSite, notesOf, votersOf } from '../support/disk-site.ts'

type Site = ReturnType<typeof diskSite>

const all = [1, 2, 3]
const note = (id: number) => ({ id, text: '' })
const joins = { start: 'join' }
const unlisted = {
  code: 'RAFT_VOTER_UNLISTED',
  message: /node 1 lists only itself .* restart it with node 2 and node 3 in its list too .*`peers`/,
}

/** Adds voters 2 and 3, which know only node 1. */
async function grow({ open }: Site) {
  const added = await Promise.all([open(2, [1], joins), open(3, [1], joins)])
  for (const node of added) await node.members.join()
  return added
}

/** Voters 2 and 3 of a quorum that grew from node 1, which is closed. */
async function grown(site: Site, hasSnapshot = false) {
  const alone = await site.open(1, [1])
  await alone.barrier()
  await alone.close()
  const one = await site.open(1, all)
  const added = await grow(site)
  await one.execute.put(note(1))
  if (hasSnapshot) await one.snapshot()
  await one.close()
  return added
}

t.test(
  'a voter that lists only itself grows once it lists the others, and then may lose its disk',
  async (t) => {
    const site = diskSite(t, 1)
    const alone = await site.open(1, [1])
    await alone.execute.put(note(1))
    const early = await site.open(2, [1], joins)
    const refusal = { code: 'STORE_MEMBERS_REFUSED', message: /restart it with node 2 in its list too/ }
    await t.rejects(early.members.join(), refusal)
    await t.rejects(alone.members.add(2, 'n2'), refusal)
    t.same(await votersOf(alone), [1])
    await closeAll([early, alone])

    const listing = await site.open(1, [1, 2])
    const added = await grow(site)
    t.same(await votersOf(listing), all)
    await closeAll([...added, listing])
    await rm(`${site.root}/1`, { recursive: true })

    const empty = await site.open(1, [1, 2])
    await delay(30_000)
    await t.rejects(empty.barrier(), { code: 'STORE_NO_LEADER', message: /waits for voter 2; start every/ })
    await Promise.all([site.open(2, all), site.open(3, all)])
    await delay(10_000)
    await empty.members.join()
    await empty.execute.put(note(2))
    t.same(await notesOf(empty), [1, 2])
    t.same(await votersOf(empty), all)
  },
)

for (const [where, hasSnapshot] of [
  ['log', false],
  ['snapshot', true],
] as const)
  t.test(`a node that lists only itself does not open if its ${where} has other voters`, async (t) => {
    const site = diskSite(t, 1)
    const [, three] = await grown(site, hasSnapshot)
    await t.rejects(site.open(1, [1]), unlisted)

    const one = await site.open(1, all)
    await three.close()
    await one.execute.put(note(2))
    t.same(await notesOf(one), [1, 2])
  })

t.test(
  "with start: 'join', a voter may list only itself, and bootstraps nothing on an empty disk",
  async (t) => {
    const site = diskSite(t, 1)
    const [two, three] = await grown(site)
    const one = await site.open(1, [1], joins)
    await three.close()
    await one.execute.put(note(2))
    t.same(await notesOf(one), [1, 2])

    await closeAll([one, two])
    await rm(`${site.root}/1`, { recursive: true })
    const empty = await site.open(1, [1], joins)
    await delay(30_000)
    await t.rejects(empty.barrier(), { code: 'STORE_NO_LEADER' })
  },
)

t.test("a directory that has joined may list only itself only with start: 'join'", async (t) => {
  const site = diskSite(t, 1)
  const [two] = await grown(site)
  await site.open(1, all)
  await two.barrier()
  await two.close()
  await t.rejects(site.open(2, [2]), { code: 'RAFT_VOTER_UNLISTED', message: /node 1 and node 3/ })
  t.same(await notesOf(await site.open(2, all)), [1])
})

for (const kind of ['restore', 'move'])
  t.test(`others join the target of a ${kind}, which lists them at its next start`, async (t) => {
    const site = diskSite(t, 1)
    const source = await site.open(9, [9])
    await source.execute.put(note(1))
    const backup = `${site.root}/backup`
    await backupStore(source, backup)
    const options = site.optionsOf(1, [1])
    await using target = await (kind === 'move'
      ? moveStore(source, options)
      : restoreStore(counted, backup, options))
    const added = await grow(site)
    t.same(await votersOf(target), all)
    for (const node of added) t.same(await notesOf(node), [1])

    await target.close()
    await t.rejects(site.open(1, [1]), unlisted)
    t.same(await notesOf(await site.open(1, all)), [1])
  })

t.test("a single-node store refuses a quorum's directory as such", async (t) => {
  for (const hasSnapshot of [false, true])
    await t.test(hasSnapshot ? 'with a snapshot' : 'without a snapshot', async (t) => {
      const site = diskSite(t, 1)
      await grown(site, hasSnapshot)
      await t.rejects(openStore(counted, { path: `${site.root}/1` }), { code: 'STORE_DIRECTORY_INVALID' })
      t.same(await notesOf(await site.open(1, all)), [1])
    })
})
