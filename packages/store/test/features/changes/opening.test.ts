import t from 'tap'
import { threeVoters } from '../../support/client-site.ts'

type Site = Awaited<ReturnType<typeof threeVoters>>

/** Iterates for at most `forMs`, as a member of a fleet does. @returns the rows of the first change */
async function iterate({ clock }: Site, { client }: ReturnType<Site['connect']>, forMs: number) {
  const stop = new AbortController()
  clock.setTimer(forMs, () => stop.abort())
  const changes = client.changes({ tables: ['notes'], signal: stop.signal })[Symbol.asyncIterator]()
  const { value } = await clock.settle(changes.next())
  await changes.return?.()
  return value?.rows.notes.length
}

const faults = {
  'cut off from the voters': ({ network }: Site) => network.partition(['n1'], ['n2', 'n3']),
  silent: ({ network }: Site) => network.partition(['n1'], ['n2', 'n3', 'client']),
}
for (const [name, fault] of Object.entries(faults))
  t.test(`a short iteration leaves a node that is ${name}`, async (t) => {
    const site = await threeVoters(t)
    const user = site.connect(['n1', 'n2', 'n3'])
    t.equal(await iterate(site, user, 100), 10)
    await site.clock.advance(100)
    fault(site)
    await site.clock.advance(6_000)
    t.equal(await iterate(site, user, 600), 10)
    t.equal(await iterate(site, user, 50), 10, 'the next one begins at the new node')
  })

t.test('an iteration does not leave a node in an election for a silent one', async (t) => {
  const site = await threeVoters(t)
  const user = site.connect(['n3', 'n1', 'n2'])
  await iterate(site, user, 100)
  site.network.partition(['n1'], ['n2', 'n3', 'client'])
  t.equal(await iterate(site, user, 4_000), 10)
})

t.test('an iteration stays with a distant node', async (t) => {
  const site = await threeVoters(t, { latencyMs: 100 })
  const user = site.connect(['n2', 'n1', 'n3'])
  for (const _ of [1, 2]) t.equal(await iterate(site, user, 4_000), 10)
  t.same(new Set(user.asked), new Set(['n2']))
})
