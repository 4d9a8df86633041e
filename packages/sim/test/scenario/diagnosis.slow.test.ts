import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { Cluster } from '../../src/cluster/cluster.ts'
import { synchronizeClocks } from '../../src/faults/clocks.ts'
import { drills } from '../../src/faults/drills.ts'
import { runDrill, stopIfAllowed } from '../../src/scenario/diagnosis.ts'
import { stores } from '../../src/store/stores.ts'
import { noFaults } from '../no-faults.ts'

t.setTimeout(300_000)

for (const [index, name] of (Object.keys(drills) as (keyof typeof drills)[]).entries())
  t.test(`the status names a voter that is ${name}`, async (t) => {
    const voters = index % 3 === 2 ? 5 : 3
    const cluster = new Cluster({ ...noFaults, voters, observers: 0, minClockRate: 0.8, application: stores })
    cluster.application.heal!()
    synchronizeClocks(cluster)
    for (const node of cluster.nodes) await node.start()
    await cluster.run(20_000)
    const context = { cluster, random: seededRandom(index), electionTimeoutMs: 1_000 }
    await runDrill(context, name)
    await stopIfAllowed(context)
    const expected = {
      causesNamed: 1,
      wrongClocksLed: Number(name === 'skewed'),
      spareVotersStopped: Number(voters === 5),
    }
    t.match(cluster.reach, expected)
  })
