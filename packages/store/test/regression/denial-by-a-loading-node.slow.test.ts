import { errorCode, sleep } from '@quorate/base'
import { RpcError } from '@quorate/transport'
import t from 'tap'
import { runningSource } from '../../src/api/inspect/running-source.ts'
import { openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { clientSite, counted, threeVoters } from '../support/client-site.ts'

type Site = Awaited<ReturnType<typeof threeVoters>>

const peers = ['n1', 'n2', 'n3']
const needs = (): object[] => [{ resourceType: 'row' }]

function guardedBy(isGranted: (store: Any) => boolean) {
  return async (options: Any): Promise<Any> => {
    let store: Any
    const isAllowed = ({ resourceType }: Any): boolean => resourceType !== 'row' || isGranted(store)
    const authorization = { commandNeeds: needs, rowNeeds: needs, eventNeeds: needs, isAllowed }
    return (store = await openStore(counted, { ...options, authorization }))
  }
}

/** The right is a row of the store. */
const open = guardedBy((store) => store?.image.notes.get(9) !== undefined)

/** The number of rows, or the error code, for each way to read. */
async function toldTo({ clock, network }: Site, { client }: ReturnType<Site['connect']>) {
  await using tool = runningSource({ peers, clock, transport: network.transport('tool') })
  const changes = client.changes({ tables: ['notes'] })[Symbol.asyncIterator]()
  const calls = [
    client.execute.count({}),
    client.read.count({}),
    changes.next().then(({ value }) => value.rows.notes.length),
    tool.reads.rows({ table: 'notes', key: [], limit: 99, allowStale: true }).then(({ rows }) => rows.length),
  ]
  return await clock.settle(Promise.all(calls.map((call) => call.catch(errorCode))))
}

const restarts: Record<string, (site: Site) => Promise<unknown>> = {
  'replays its log': (site) => site.open(1, { open, beforeRead: () => sleep(site.clock, 100) }),
  'has a new disk'(site) {
    site.network.partition(['n1'], ['n2', 'n3'])
    return site.open(1, { open, isNewDisk: true })
  },
  'says that it does not know the rights yet': (site) =>
    site.open(1, {
      open: guardedBy(() => {
        throw new RpcError('NODE_NOT_READY', 'no rules yet', {}, { retriable: true })
      }),
    }),
}
for (const [name, restart] of Object.entries(restarts))
  t.test(`callers leave a node that ${name}, and are not denied`, async (t) => {
    const site = await threeVoters(t)
    const { clock } = site
    const user = site.connect(peers)
    await clock.settle(user.client.execute.count({}))
    await site.stop(1)
    await clock.advance(3_000)
    const opening = restart(site)
    await clock.advance(150)
    const subscription = site.connect(['n1']).client.subscribe()[Symbol.asyncIterator]()
    const ended = Promise.race([subscription.next().catch(errorCode), sleep(clock, 100)])
    t.same(await toldTo(site, user), [10, 10, 10, 10])
    t.not(await clock.settle(ended), 'STORE_NOT_AUTHORIZED', 'a subscription')
    await clock.settle(opening)
  })

t.test('a new quorum denies a caller without the right', async (t) => {
  const site = clientSite(t)
  await site.clock.settle(Promise.all([1, 2, 3].map((id) => site.open(id, { open }))))
  t.same(new Set(await toldTo(site, site.connect(peers))), new Set(['STORE_NOT_AUTHORIZED']))
})
