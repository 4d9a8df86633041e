import t from 'tap'
import { runClients } from '../../src/client/scenario.ts'
import { addReach, noReach } from '../../src/reach.ts'

const reports = [await runClients(1), await runClients(2)]

t.test('clients are told the truth while nodes restart and change', async (t) => {
  const reach = noReach()
  for (const report of reports) addReach(reach, report.reach)
  const expected = [
    'readsChecked',
    'deltasChecked',
    'commandsDenied',
    'recoveriesChecked',
    'sessionsOverFailovers',
    'closedClientsChecked',
    'orderlyRestarts',
    'clientReads',
    'eventsDelivered',
  ] as const
  for (const name of expected) t.ok(reach[name] > 0, name)
})

t.test('a seed gives the same trace with clients, too', async (t) => {
  t.equal((await runClients(1)).traceHash, reports[0]!.traceHash)
})
