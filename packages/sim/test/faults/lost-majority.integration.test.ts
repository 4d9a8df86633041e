import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { Cluster } from '../../src/cluster/cluster.ts'
import { loseMajority } from '../../src/faults/lost-majority.ts'
import { noFaults } from '../no-faults.ts'

t.test('two of three disks are lost: the third log stays intact, whether or not its node runs', async (t) => {
  let secondQuorums = 0
  for (let seed = 1; seed <= 8; seed += 1) {
    const cluster = new Cluster({ ...noFaults, namesDirectories: false })
    for (const node of cluster.nodes) await node.start()
    await cluster.run(20_000, () => cluster.leader !== undefined)
    cluster.leader?.write(1)
    await cluster.run(20_000)

    await loseMajority({ cluster, random: seededRandom(seed), electionTimeoutMs: 1_000 })

    secondQuorums += cluster.reach.secondQuorums
  }
  t.ok(secondQuorums > 0 && secondQuorums < 8, 'another quorum begins only without that node')
})
