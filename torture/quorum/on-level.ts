import { findLeader, makeNodes, type NodeProcess } from '@quorate/example-raft-kv/cluster'
import { until } from '@quorate/testkit'
import { seededRandom } from '../random.ts'
import { defineCampaign } from '../runner/campaign.ts'
import { integer, seedFlag } from '../runner/flags.ts'
import { CounterLoad } from './counter-load.ts'

/** One kill in this many lasts until the others have compacted what the node lacks. */
const longAbsenceInterval = 7

export const quorumOnLevel = defineCampaign({
  name: 'quorum --level',
  help: `Kills the processes of a key-value store whose state is in level, under increments and reads.
Fails if an increment does not count exactly once, if a read is stale, or if a node loads a snapshot without need.`,
  flags: {
    kills: integer(20, 'how many times a node is killed'),
    megabytes: integer(100, 'the size of the state'),
    seed: seedFlag,
  },
  async run({ kills, megabytes, seed, directory, report }) {
    const random = seededRandom(seed)
    const nodes = await makeNodes(3, directory, ['--level'])
    const load = new CounterLoad(nodes, megabytes)
    const restarts = { 'kills of the leader': 0, resumed: 0, 'snapshots loaded': 0 }
    try {
      await Promise.all(nodes.map((node) => node.start()))
      await load.overwrite(load.keys)
      load.start()
      for (let kill = 1; kill <= kills && load.violations.length === 0; kill += 1) {
        await load.advances()
        const leader = await findLeader(nodes)
        const node = random.chance(33) ? leader : random.pick(nodes)
        const { resumed, loads } = await restart(node, nodes, load, kill % longAbsenceInterval === 0)
        restarts['kills of the leader'] += Number(node === leader)
        restarts.resumed += Number(resumed)
        restarts['snapshots loaded'] += loads
        report(
          `kill ${kill}: node ${node.id} ${resumed ? 'resumed' : 'started empty'}, and loaded ${loads} snapshots`,
        )
      }
      await load.stop()
      await load.verify()
      return { figures: { kills, ...restarts, ...load.counts }, violations: load.violations }
    } finally {
      await load.stop()
      await Promise.all(nodes.map((node) => node.kill('SIGKILL')))
    }
  },
})

/** Kills `node`, starts it again, and waits until it has caught up. */
async function restart(node: NodeProcess, nodes: readonly NodeProcess[], load: CounterLoad, isLong: boolean) {
  const statusOf = (each: NodeProcess) => each.status(60_000)
  const logStarts = async (): Promise<number[]> =>
    (await Promise.all(nodes.filter((other) => other !== node).map(statusOf))).map(
      ({ startOffset }) => startOffset,
    )
  // A node that has just loaded a snapshot has no point before its next `apply`.
  const { highWatermark } = await statusOf(await findLeader(nodes))
  await until(async () => (await statusOf(node)).appliedOffset > highWatermark)
  const { appliedOffset } = await statusOf(node)
  await node.kill('SIGKILL')
  const { length } = node.output
  await load.advances()
  const { endOffset } = await statusOf(await findLeader(nodes))
  if (isLong) while (Math.min(...(await logStarts())) <= endOffset) await load.overwrite(50)
  await node.start()
  await until(async () => (await statusOf(node)).appliedOffset > endOffset, { timeoutMs: 300_000 })
  const output = node.output.slice(length)
  const resumed = output.includes('resuming the state')
  const loads = output.split('loading a snapshot').length - 1
  if (!resumed) load.violations.push(`node ${node.id} did not resume from offset ${appliedOffset}`)
  if (loads > 0 && Math.max(...(await logStarts())) <= appliedOffset)
    load.violations.push(
      `node ${node.id} loaded a snapshot, although the log still has offset ${appliedOffset}`,
    )
  return { resumed, loads }
}
