import t from 'tap'
import { runFleet } from '../../src/fleet/scenario.ts'
import { addReach, noReach } from '../../src/reach.ts'

const reports = [
  await runFleet(1),
  await runFleet(2, undefined, { isolatesSlowMember: true }),
  await runFleet(3, undefined, { restores: true }),
]

t.test('a fleet and its readers keep their rules through faults, restores and a failover', async (t) => {
  const reach = noReach()
  for (const report of reports) addReach(reach, report.reach)
  const expected = [
    'startsOnVoters',
    'startsOnObservers',
    'startsOnClients',
    'unitsHandedOver',
    'backupsRestored',
    'deltasChecked',
    'idleFleetsChecked',
    'sessionsOverFailovers',
  ] as const
  for (const name of expected) t.ok(reach[name] > 0, name)
})

t.test('a seed gives the same trace in a fleet, too', async (t) => {
  t.equal((await runFleet(1)).traceHash, reports[0]!.traceHash)
})
