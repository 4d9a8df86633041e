import type { ReplicasHealth } from '@quorate/broker'
import type { ControllerImage } from '@quorate/controller'
import { addressOfEndPoint, balancerStatus, drainedBrokers } from '@quorate/controller/internal'
import { onCluster } from '@quorate/monitor/internal'
import { isLoading } from '@quorate/store/internal'
import { z } from 'zod'
import type { NodeSample } from '../metadata/quorum-sampler.ts'
import type { ClusterPage, NodeRow, Problem } from '../pages.ts'
import { view } from './view.ts'

/** A node that is further behind than this is a problem. */
const maxLagMs = 5_000

const loading: Problem = {
  severity: 'warning',
  text: 'This node has not loaded the metadata yet, so this page is incomplete.',
}

export const cluster = view({
  query: z.strictObject({}),
  needs: () => [onCluster('describe')],
  async read(_, { store, quorum, brokers }): Promise<ClusterPage> {
    const sampled = await quorum.current()
    const { image, offset } = store
    const { term, members } = store.members.view()
    const voters = new Map(members.filter(({ isVoter }) => isVoter).map(({ id, address }) => [id, address]))
    const ids = new Set([...voters.keys(), ...(sampled?.keys() ?? [])])
    for (const { brokerId } of image.brokers) ids.add(brokerId)
    const nodes = [...ids].toSorted((a, b) => a - b).map((id) => nodeRow(id, image, voters, sampled))
    const { rows } = image.partitions
    const leaderId = nodes.find((node) => node.quorum === 'leader')?.id ?? null
    const summary: Omit<ClusterPage, 'lag' | 'problems'> = {
      clusterId: image.clusterId,
      leaderId,
      epoch: term,
      offset,
      topics: image.topics.size,
      partitions: rows.size,
      offline: rows.offline.total,
      underReplicated: rows.underReplicated.total,
      balancer: leaderId === null ? 'unknown' : (balancerStatus(image, term)?.state ?? 'off'),
      nodes,
    }
    const problems = [...problemsOf(summary), ...(isLoading(store) ? [loading] : [])]
    const asked = nodes.filter(({ roles, status }) => roles.includes('broker') && status === 'up')
    const storage = await Promise.all(
      asked.map(async ({ id }) => storageProblems(id, await brokers.health(id))),
    )
    return { ...summary, problems: [...problems, ...storage.flat()], lag: quorum.history() }
  },
})

function nodeRow(
  id: number,
  image: ControllerImage,
  voters: ReadonlyMap<number, string | undefined>,
  sampled: ReadonlyMap<number, NodeSample> | undefined,
): NodeRow {
  const [broker, sample] = [image.brokers.get(id), sampled?.get(id)]
  const [endPoint] = (broker ?? image.controllers.get(id))?.endPoints ?? []
  const isController = voters.has(id) || (sample !== undefined && image.controllers.get(id) !== undefined)
  const status = (): NodeRow['status'] => {
    if (sampled === undefined) return 'unknown'
    if (sample?.isReachable !== true) return 'unreachable'
    if (broker?.fenced) return 'fenced'
    return broker?.inControlledShutdown ? 'stopping' : 'up'
  }
  return {
    id,
    roles: [...(isController ? ['controller' as const] : []), ...(broker ? ['broker' as const] : [])],
    quorum: sample?.isLeader ? 'leader' : voters.has(id) ? 'voter' : 'observer',
    status: status(),
    address: endPoint === undefined ? (voters.get(id) ?? null) : addressOfEndPoint(endPoint),
    rack: broker?.rack ?? null,
    isDrained: drainedBrokers(image).includes(id),
    leaders: broker === undefined ? null : image.partitions.rows.leaderships(id),
    lagOffsets: sample?.lagOffsets ?? null,
    lagMs: sample?.lagMs ?? null,
  }
}

function storageProblems(id: number, health: ReplicasHealth | undefined): Problem[] {
  if (health === undefined) return []
  const { isDiskFull, failedWrites, underMinIsrPartitions, damagedReplicas, heldReplicas, keptLogs } = health
  const { stalledReplicas = 0 } = health
  const counted = (count: number, noun: string): string =>
    `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`
  const all: readonly (readonly [boolean, Problem['severity'], string])[] = [
    [isDiskFull, 'critical', `has a full disk. ${counted(failedWrites, 'write')} failed.`],
    [
      underMinIsrPartitions > 0,
      'critical',
      `leads ${counted(underMinIsrPartitions, 'partition')} under the minimum ISR.`,
    ],
    [damagedReplicas > 0, 'warning', `has ${counted(damagedReplicas, 'damaged replica')}.`],
    // The reason names a topic, which the viewer may not be allowed to see.
    [
      stalledReplicas > 0,
      'warning',
      `cannot fetch ${counted(stalledReplicas, 'replica')}. Run quorate describe for the cause.`,
    ],
    [
      heldReplicas > 0,
      'warning',
      `holds ${counted(heldReplicas, 'replica')} until their logs can be compared with those of other brokers. The offline partitions name them.`,
    ],
    [
      keptLogs > 0,
      'warning',
      `keeps ${counted(keptLogs, 'log')} that no replica uses. Run quorate kept-logs list.`,
    ],
  ]
  return all.flatMap(([applies, severity, text]) =>
    applies ? [{ severity, text: `Broker ${id} ${text}` }] : [],
  )
}

function problemsOf(page: Omit<ClusterPage, 'lag' | 'problems'>): Problem[] {
  const { leaderId, offline, underReplicated, nodes } = page
  const partitions = (count: number): string =>
    count === 1 ? '1 partition is' : `${count.toLocaleString('en')} partitions are`
  const problems: Problem[] = []
  if (leaderId === null)
    problems.push({
      severity: 'critical',
      text: 'This node cannot reach an active controller. Its pages may be out of date.',
    })
  if (offline > 0)
    problems.push({ severity: 'critical', text: `${partitions(offline)} offline.`, filter: 'offline' })
  for (const { id, roles, status, lagMs } of nodes) {
    const name = `${roles.includes('controller') ? 'Controller' : 'Broker'} ${id}`
    if (status === 'unreachable') problems.push({ severity: 'warning', text: `${name} is unreachable.` })
    else if (status === 'fenced') problems.push({ severity: 'warning', text: `Broker ${id} is fenced.` })
    else if ((lagMs ?? 0) > maxLagMs)
      problems.push({
        severity: 'warning',
        text: `${name} is over ${maxLagMs / 1_000} s behind the metadata log.`,
      })
  }
  // The cause names a topic, which the viewer may not be allowed to see.
  if (page.balancer === 'stalled')
    problems.push({
      severity: 'warning',
      text: 'The balancer is stalled. Run quorate balancer status for the cause.',
    })
  if (underReplicated > 0) {
    const text = `${partitions(underReplicated)} under-replicated.`
    problems.push({ severity: 'warning', text, filter: 'under-replicated' })
  }
  return problems
}
