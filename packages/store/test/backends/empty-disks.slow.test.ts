// Virtual time.
import { rename, rm } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import type { Transport } from '@quorate/transport'
import t from 'tap'
import { recoverStore } from '../../src/index.ts'
import { closeAll, diskSite, notesOf, votersOf } from '../support/disk-site.ts'

const all = [1, 2, 3]
const note = (id: number) => ({ id, text: '' })
/** Far longer than any election takes. */
const longMs = 30_000
const waitsFor = (id: number) => ({
  code: 'STORE_NO_LEADER',
  message: new RegExp(`the first election waits for voter ${id}; start every listed voter`),
})

t.test('a staggered first start elects a leader when the last voter starts', async (t) => {
  const { open } = diskSite(t, 1)
  const nodes = []
  for (const id of all) {
    await delay(longMs)
    nodes.push(await open(id, all))
  }
  await nodes[0]!.execute.put(note(1))
  for (const node of nodes) t.same(await notesOf(node), [1])
  t.same(await votersOf(nodes[0]!), all)
})

t.test('a listed voter that was set up to join needs an empty directory, as the message says', async (t) => {
  const { open, root } = diskSite(t, 1)
  const [one, , three] = await Promise.all([open(1, all), open(2, all), open(3, all, { start: 'join' })])
  await t.rejects(one.barrier(), { message: /waits for voter 3;.* set up to join needs an empty directory/ })
  await three.close()
  await rm(`${root}/3`, { recursive: true })
  await open(3, all)
  t.same(await votersOf(one), all)
})

t.test('two empty disks of three wait for the third voter', async (t) => {
  /** Starts voters 2 and 3 of a stopped quorum without their directories, and then voter 1 as the message says. */
  async function startEmpty(site: ReturnType<typeof diskSite>) {
    const { open, root } = site
    const before = await Promise.all(all.map((id) => open(id, all)))
    await before[0]!.execute.put(note(1))
    for (const node of before) await node.barrier()
    await closeAll(before)
    for (const id of [2, 3]) await rename(`${root}/${id}`, `${root}/${id}.away`)

    const empty = await Promise.all([open(2, all), open(3, all)])
    await delay(longMs)
    for (const node of empty) await t.rejects(node.barrier(), waitsFor(1))

    const nodes = [await open(1, all), ...empty]
    await delay(longMs)
    for (const node of nodes) await t.rejects(node.barrier(), { code: 'STORE_NO_LEADER' })
    for (const node of empty)
      t.match((await node.status()).problems, [{ message: /bring them back, or recover/ }])
    await closeAll(nodes)
    for (const id of [2, 3]) await rm(`${root}/${id}`, { recursive: true })
  }

  await t.test('and the quorum continues when their directories are back', async (t) => {
    const site = diskSite(t, 1)
    await startEmpty(site)
    for (const id of [2, 3]) await rename(`${site.root}/${id}.away`, `${site.root}/${id}`)
    const nodes = await Promise.all(all.map((id) => site.open(id, all)))
    await nodes[1]!.execute.put(note(2))
    for (const node of nodes) t.same(await notesOf(node), [1, 2])
  })

  await t.test('and join it after a recovery if their directories are lost', async (t) => {
    const site = diskSite(t, 1)
    await startEmpty(site)
    await recoverStore({ path: `${site.root}/1`, reason: 'two disks are lost', acceptDataLoss: true })
    const one = await site.open(1, all)
    await one.execute.put(note(2))
    for (const id of [2, 3]) {
      const node = await site.open(id, all, { start: 'join' })
      await node.members.join()
      t.same(await notesOf(node), [1, 2])
    }
    t.same(await votersOf(one), all)
  })
})

t.test(
  'an empty disk does not elect a voter that fell silent before the lost one first fetched',
  async (t) => {
    const { open, optionsOf, root } = diskSite(t, 1)
    // Voter 2 answers requests, but sends none yet.
    const mayConnect = Promise.withResolvers<void>()
    const direct = optionsOf(2, all).transport
    const transport: Transport = {
      listen: (...given) => direct.listen(...given),
      connect: (...target) => mayConnect.promise.then(() => direct.connect(...target)),
    }
    const [one, two, three] = await Promise.all([open(1, all), open(2, all, { transport }), open(3, all)])
    await until(() => one.members.view().leaderId !== undefined)
    await Promise.all([one.barrier(), three.barrier()])
    const leaderId = one.members.view().leaderId!
    const [leader, silent, silentId] = leaderId === 1 ? [one, three, 3] : [three, one, 1]
    await silent.close()
    mayConnect.resolve()
    await leader.execute.put(note(1))
    await closeAll([two, leader])
    await rm(`${root}/2`, { recursive: true })

    const [empty, behind] = await Promise.all([open(2, all), open(silentId, all)])
    await delay(longMs)
    for (const node of [empty, behind]) await t.rejects(node.barrier(), { code: 'STORE_NO_LEADER' })

    const complete = await open(leaderId, all)
    await until(() => empty.members.view().leaderId !== undefined)
    await empty.members.join()
    await complete.close()
    await empty.execute.put(note(2))
    for (const node of [empty, behind]) t.same(await notesOf(node), [1, 2])
  },
)

t.test('waitForPeers can only be true', async (t) => {
  const { open } = diskSite(t, 1)
  await t.rejects(open(1, [1], { waitForPeers: false }), {
    message: /the first election always waits for every node in `peers`.*waitForPeers/s,
  })
  await t.rejects(open(1, [1], { raft: { waitForAllVoters: false } }), {
    message: /waitForAllVoters.*the first election always waits for every voter/s,
  })
  const store = await open(1, [1], { waitForPeers: true })
  await store.execute.put(note(1))
  t.same(await notesOf(store), [1])
})
