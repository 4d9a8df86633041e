import { errorCode } from '@quorate/base'
import t from 'tap'
import { clientSite, threeVoters } from '../support/client-site.ts'

type Site = ReturnType<typeof clientSite>

/** Reads once, replaces the store at `n1` with an empty one, and reads again. @returns that outcome, and the client's warnings */
async function readAcrossReplacement(
  { clock, open, stop }: Site,
  { client, warnings }: ReturnType<Site['connect']>,
) {
  await clock.settle(client.read.count({}))
  await clock.advance(1_000)
  await stop(1)
  await clock.settle(open(1, { voters: [1], isNewDisk: true }))
  await clock.advance(5_000)
  const outcome = await clock.settle(client.read.count({}).catch(errorCode))
  await clock.advance(3_000)
  return [outcome, ...warnings]
}

t.test(
  "a client that asked for a status just before a quorum's first election notices another store",
  async (t) => {
    const site = clientSite(t)
    const { clock, open, connect } = site
    const disk = Promise.withResolvers<void>()
    const opening = open(1, { voters: [1], beforeWrite: () => disk.promise })
    await clock.advance(20)
    const user = connect(['n1'])
    t.match(await clock.settle(user.client.status()), { ready: false })
    await clock.advance(10)
    disk.resolve()
    await clock.settle(opening.then((node) => node.barrier()))
    t.same(await readAcrossReplacement(site, user), ['STORE_UNREACHABLE', 'STORE_CLUSTER_SPLIT'])
  },
)

t.test('a client that has read only from a node without a leader notices another store', async (t) => {
  const site = await threeVoters(t)
  for (const id of [2, 3]) await site.stop(id)
  await site.clock.advance(10_000)
  t.same(await readAcrossReplacement(site, site.connect(['n1'])), [
    0,
    'STORE_NODE_BEHIND',
    'STORE_CLUSTER_SPLIT',
  ])
})
