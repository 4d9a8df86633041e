import { setTimeout as delay } from 'node:timers/promises'
import { currentBin } from '../cluster/cluster.ts'
import type { BreakOptions } from '../cluster/faults.ts'

/** What a rolling upgrade did. */
export interface UpgradeCounts {
  upgraded: number
  /** Leader changes while the quorum had voters of both versions, by the version that became the leader. */
  oldLeaders: number
  newLeaders: number
}

/**
 * Restarts every node on this checkout's program, controllers and brokers alternately, after SIGTERM or SIGKILL. While the
 * quorum is mixed, a voter of each version leads in turn.
 */
export async function rollingUpgrade(
  { cluster, client, random }: Omit<BreakOptions, 'signal'>,
  { minutes, pipelined }: { readonly minutes: number; readonly pipelined: boolean },
): Promise<UpgradeCounts> {
  const { controllers, brokers } = cluster
  const counts = { upgraded: 0, oldLeaders: 0, newLeaders: 0 }
  const pauseMs = (minutes * 60_000) / (2 * cluster.nodes.length + 1)
  await delay(pauseMs)
  for (const node of controllers.flatMap((controller, index) => [controller, brokers[index]!])) {
    await node.kill(random.chance(50) ? 'SIGKILL' : 'SIGTERM')
    node.program.file = currentBin
    if (pipelined) node.configure({ pipelinesFetches: true })
    await node.start()
    counts.upgraded += 1
    for (const isNew of [true, false]) {
      const [wanted, others] = [isNew, !isNew].map((version) =>
        controllers.find(({ program }) => (program.file === currentBin) === version),
      )
      if (wanted !== undefined && others !== undefined) {
        // A transfer to a voter that is still catching up may time out; only those that succeed are counted.
        const isLeader = await client.members.transferLeadership(wanted.id).then(
          () => true,
          () => false,
        )
        counts[isNew ? 'newLeaders' : 'oldLeaders'] += Number(isLeader)
      }
      await delay(pauseMs)
    }
  }
  return counts
}
