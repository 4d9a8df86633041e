import { silentLogger } from '@quorate/base'
import t from 'tap'
import { balancerHealth } from '../../src/operations/balancer/health.ts'
import { BalancedCluster, range, replaceAfterMs } from './cluster.ts'
import { DiskCluster } from './disks.ts'

/** The states of the balancer in each of these minutes, without repetitions. */
function statesIn(cluster: BalancedCluster, minutes: number, eachMinute: () => unknown = () => 0): string[] {
  const states: string[] = []
  for (let left = minutes; left > 0; left--) {
    eachMinute()
    cluster.tick(60_000)
    if (states.at(-1) !== cluster.status.state) states.push(cluster.status.state)
  }
  return states
}

t.test('a long copy is a stall only while its lag does not shrink', async (t) => {
  const cluster = new DiskCluster([1])
  let size = 10_000
  cluster.sizeOf = () => size
  cluster.topic('a', 20, 1)
  cluster.add(2)
  t.strictSame(statesIn(cluster, 60), ['moving'])
  const outrun = (): number => (size += 5)
  t.strictSame(statesIn(cluster, 25, outrun), ['moving', 'stalled'], 'producers write faster')
  t.strictSame(statesIn(cluster, 10), ['stalled', 'moving'])
  cluster.bytesPerTick = () => 0
  t.strictSame(statesIn(cluster, 25), ['moving', 'stalled'], 'it has stopped')
})

t.test('a controller logs the beginning and the end of each replacement once', async (t) => {
  const cluster = new BalancedCluster(range(6))
  cluster.topic('a', 24, 3)
  const lines: string[] = []
  const logger = { ...silentLogger, info: (_: object, line: string) => void lines.push(line) }
  let check = balancerHealth()
  const newLines = (): string[] => {
    check({ image: cluster.image, nowMs: 0, isLeader: true, term: cluster.term, logger })
    return lines.splice(0)
  }
  t.strictSame(newLines(), [])
  cluster.drain(6)
  cluster.settle()
  t.match(newLines(), [/is replacing the drained broker 6/, /has replaced broker 6/])
  cluster.catchesUp = () => false
  cluster.stop(5)
  cluster.tick(replaceAfterMs)
  t.match(newLines(), [/is replacing the lost broker 5/])
  cluster.failOver()
  cluster.tick()
  t.strictSame(newLines(), [])
  cluster.start(5)
  cluster.tick()
  t.match(newLines(), [/no longer replaces broker 5/])
  check = balancerHealth()
  t.strictSame(newLines(), [], 'a restarted controller does not repeat old lines')
})
