import { OfflineDirectory } from '@quorate/controller'
import { addressOfEndPoint } from '@quorate/controller/internal'
import type { BrokerDescription, ClusterDescription, QuorumDescription } from '../client/describe.ts'
import type { PartitionDescription, TopicDescription } from '../client/pages.ts'
import type { Column } from './growing-table.ts'
import { renderPairs, renderTable } from './table.ts'

/** Everything about the cluster that fits on a few lines. */
export function clusterView(cluster: ClusterDescription, quorum: QuorumDescription): string {
  const unfenced = cluster.brokers.filter(({ fenced }) => !fenced).length
  return renderPairs([
    ['cluster', cluster.clusterId],
    ['active controller', activeController(quorum)],
    ['epoch', quorum.term],
    ['controllers', sparedVoters(quorum)],
    ['brokers', `${unfenced} of ${cluster.brokers.length} unfenced`],
    ['topics', cluster.topics],
    ['partitions', cluster.partitions],
    ['leaderless', cluster.leaderless],
    ['under-replicated', cluster.underReplicated],
    ...storageRows(cluster.brokers),
  ])
}

const storageCounts = [
  ['under minimum ISR', 'underMinIsrPartitions'],
  ['damaged replicas', 'damagedReplicas'],
  ['held replicas', 'heldReplicas'],
  ['stalled replicas', 'stalledReplicas'],
  ['failed writes', 'failedWrites'],
  ['kept logs', 'keptLogs'],
] as const

/** The problems that brokers report, and which brokers do. A healthy cluster has no such rows. */
function storageRows(brokers: readonly BrokerDescription[]): [string, string][] {
  const row = (title: string, of: (broker: BrokerDescription) => number): [string, string][] => {
    const affected = brokers.filter((broker) => of(broker) > 0)
    const total = affected.reduce((sum, broker) => sum + of(broker), 0)
    const where = `${affected.length === 1 ? 'broker' : 'brokers'} ${affected.map(({ brokerId }) => brokerId).join(', ')}`
    return total === 0 ? [] : [[title, `${total} (${where})`]]
  }
  return [
    ...row('full disks', ({ storage }) => Number(storage?.isDiskFull === true)),
    ...storageCounts.flatMap(([title, key]) => row(title, ({ storage }) => storage?.[key] ?? 0)),
    ...brokers.flatMap(({ brokerId, storage }): [string, string][] =>
      storage?.stallReason === undefined ? [] : [[`stalled on broker ${brokerId}`, storage.stallReason]],
    ),
    ...row('storage not reported', ({ storageFailure }) => Number(storageFailure !== undefined)),
  ]
}

function storageText({ storage, storageFailure }: BrokerDescription): string {
  if (storage === undefined) return storageFailure === undefined ? '' : `unknown (${storageFailure})`
  const free = storage.freeBytes === undefined ? [] : [`${(storage.freeBytes / 2 ** 30).toFixed(1)} GiB free`]
  const counts = storageCounts.flatMap(([title, key]) =>
    (storage[key] ?? 0) > 0 ? [`${title}: ${storage[key]}`] : [],
  )
  return [...(storage.isDiskFull ? ['disk full'] : []), ...free, ...counts].join(', ')
}

function activeController({ leaderFailure, leaderId }: QuorumDescription): string | number {
  if (leaderId === undefined) return 'none'
  return leaderFailure === undefined ? leaderId : `${leaderId} (not responding)`
}

/** Milliseconds of silence after which a voter is not counted on: several of its fetches. */
const silentAfterMs = 5_000

/** How many voters there are, and how many of them may still fail. */
function sparedVoters({ leaderId, members, nodeId }: QuorumDescription): string {
  const voters = members.filter(({ isVoter }) => isVoter)
  if (nodeId !== leaderId) return `${voters.length}`
  const there = voters.filter(({ silentMs = Infinity }) => silentMs < silentAfterMs).length
  const spare = there - Math.floor(voters.length / 2) - 1
  const may = spare === 1 ? '1 may fail' : `${Math.max(0, spare) || 'none'} may fail`
  return there === voters.length ? `${there}, ${may}` : `${there} of ${voters.length} responding, ${may}`
}

/** Voters and observers, and how far each is. */
export function quorumView(quorum: QuorumDescription): string {
  const { leaderId, members, term } = quorum
  const title = `epoch ${term}, leader ${leaderId ?? 'none'}, voters: ${sparedVoters(quorum)}`
  const table = renderTable(
    [
      { title: 'node', align: 'right' },
      { title: 'role' },
      { title: 'lag', align: 'right' },
      { title: 'last heard', align: 'right' },
      { title: 'address' },
      { title: 'directory' },
    ],
    members.map(({ id, isLeader, isVoter, lag, silentMs, address, directoryId }) => [
      id,
      isLeader ? 'leader' : isVoter ? 'voter' : 'observer',
      lag ?? '',
      agoText(silentMs),
      address ?? '',
      directoryId ?? '',
    ]),
  )
  return [title, ...limitsOf(quorum), table].join('\n')
}

/** Why a node that is not the leader cannot report more. */
function limitsOf({ leaderFailure, leaderId, nodeId }: QuorumDescription): readonly string[] {
  if (nodeId === leaderId) return []
  const why = leaderFailure === undefined ? [] : [`The leader does not respond: ${leaderFailure}.`]
  return [...why, `Node ${nodeId} is not the leader, so it cannot report replication lag.`]
}

/** A warning that a node's data may be stale, and since when; `undefined` if it is in contact with the leader. */
export function ageView({
  leaderId,
  leaderSilentMs,
  nodeId,
}: Pick<QuorumDescription, 'leaderId' | 'leaderSilentMs' | 'nodeId'>): string | undefined {
  if (leaderId !== undefined && leaderSilentMs !== undefined && leaderSilentMs < silentAfterMs)
    return undefined
  const since =
    leaderSilentMs === undefined
      ? 'has not heard from a leader since it started'
      : `last heard from a leader ${Math.round(leaderSilentMs / 1000)} s ago`
  return `This data may be stale: node ${nodeId} ${since}.`
}

/** Every registered broker. */
export function brokersView({ brokers }: ClusterDescription): string {
  const rows = brokers.map((broker) => [
    broker.brokerId,
    stateOf(broker),
    broker.endPoints.map(addressOfEndPoint).join(' '),
    broker.rack ?? '',
    broker.brokerEpoch,
    broker.replicas,
    broker.leads,
    broker.inSync,
    storageText(broker),
  ])
  return renderTable(
    [
      { title: 'broker', align: 'right' },
      { title: 'state' },
      { title: 'address' },
      { title: 'rack' },
      { title: 'epoch', align: 'right' },
      { title: 'replicas', align: 'right' },
      { title: 'leads', align: 'right' },
      { title: 'in sync', align: 'right' },
      { title: 'storage' },
    ],
    rows,
  )
}

function stateOf({
  fenced,
  inControlledShutdown,
}: Pick<ClusterDescription['brokers'][number], 'fenced' | 'inControlledShutdown'>): string {
  if (fenced) return 'fenced'
  return inControlledShutdown ? 'stopping' : 'unfenced'
}

/** A table of which the rows are made one by one. */
export interface RowView<Item> {
  readonly columns: readonly Column[]
  readonly row: (item: Item) => readonly (string | number)[]
  /** What is said of an item below the table, once for all items with the same text. */
  readonly note?: (item: Item) => { readonly name: string; readonly text: string } | undefined
}

/** One line a topic. */
export const topicsView: RowView<TopicDescription> = {
  columns: [
    { title: 'topic' },
    { title: 'partitions', align: 'right' },
    { title: 'replicas', align: 'right' },
    { title: 'leaderless', align: 'right' },
    { title: 'under-replicated', align: 'right' },
    { title: 'configs' },
  ],
  row: ({ name, partitions, replicationFactor, leaderless, underReplicated, configs }) => [
    name,
    partitions,
    replicationFactor,
    leaderless,
    underReplicated,
    configs.map((config) => `${config.name}=${config.value}`).join(' '),
  ],
}

const offlineReasons: ReadonlyMap<string, string> = new Map([
  [OfflineDirectory.damaged, 'damaged'],
  [OfflineDirectory.diskFull, 'disk full'],
  [OfflineDirectory.held, 'held'],
  [OfflineDirectory.inDoubt, 'in doubt'],
  [OfflineDirectory.suspended, 'suspended'],
])

/** One line a partition. */
export const partitionsView: RowView<PartitionDescription> = {
  columns: [
    { title: 'topic' },
    { title: 'partition', align: 'right' },
    { title: 'leader', align: 'right' },
    { title: 'leader epoch', align: 'right' },
    { title: 'partition epoch', align: 'right' },
    { title: 'replicas' },
    { title: 'in sync' },
    { title: 'offline' },
  ],
  row: ({ topic, partitionId, leader, leaderEpoch, partitionEpoch, replicas, isr, directories, waiting }) => [
    topic,
    partitionId,
    leader < 0 ? 'none' : leader,
    leaderEpoch,
    partitionEpoch,
    replicas.join(' '),
    isr.join(' '),
    replicas
      .flatMap((id, at) => {
        const reason =
          offlineReasons.get(directories[at] ?? '') ?? (waiting?.brokers.includes(id) ? 'awaited' : undefined)
        return reason === undefined ? [] : [`${id} (${reason})`]
      })
      .join(' '),
  ],
  note: ({ topic, partitionId, waiting }) =>
    waiting && { name: `${topic}-${partitionId}`, text: waiting.message },
}

function agoText(milliseconds: number | undefined): string {
  return milliseconds === undefined ? 'never' : `${Math.round(milliseconds)} ms ago`
}
