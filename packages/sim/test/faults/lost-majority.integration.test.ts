import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { Cluster } from '../../src/cluster/cluster.ts'
import { absences, loseMajority } from '../../src/faults/lost-majority.ts'
import { noFaults } from '../no-faults.ts'

t.test('two of three disks are lost: the third log stays intact, whether or not its node runs', async (t) => {
  for (const absence of absences) {
    const cluster = new Cluster({ ...noFaults, namesDirectories: false })
    for (const node of cluster.nodes) await node.start()
    await cluster.run(20_000, () => cluster.leader !== undefined)
    cluster.leader?.write(1)
    await cluster.run(20_000)

    await loseMajority({ cluster, random: seededRandom(1), electionTimeoutMs: 1_000 }, absence)

    t.same([cluster.reach.majoritiesLost, cluster.leader], [1, undefined], `with absence ${absence}`)
  }
})
