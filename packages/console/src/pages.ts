// The data of each page, as JSON. The browser imports these types, so this file imports nothing.

/** The data by the name of its page, which is also its path under /api/. */
export interface Pages {
  cluster: ClusterPage
  topics: Listing<TopicRow> & { readonly match: 'contains' | 'prefix' }
  partitions: Listing<PartitionRow> & { readonly topic: TopicRow }
  records: RecordsPage
  groups: Listing<GroupRow> & { readonly warnings: readonly string[] }
  group: GroupPage
  log: LogPage
  diff: DiffPage
}

export interface Listing<Row> {
  readonly rows: readonly Row[]
  /** The `after` parameter of the next page. */
  readonly next: string | null
  /** The request examined as many rows as it may, and later rows may also match. */
  readonly isPartial: boolean
}

export interface NodeRow {
  readonly id: number
  readonly roles: readonly ('broker' | 'controller')[]
  readonly quorum: 'leader' | 'observer' | 'voter'
  readonly status: 'fenced' | 'stopping' | 'unknown' | 'unreachable' | 'up'
  readonly address: string | null
  readonly rack: string | null
  readonly isDrained: boolean
  readonly leaders: number | null
  readonly lagOffsets: number | null
  readonly lagMs: number | null
}

export interface Problem {
  readonly severity: 'critical' | 'warning'
  readonly text: string
  /** The filter of the topics page that lists the affected topics. */
  readonly filter?: 'offline' | 'under-replicated'
}

/** One value a second, oldest first; null where the lag is unknown. */
interface LagSeries {
  readonly id: number
  readonly offsets: readonly (number | null)[]
  readonly ms: readonly (number | null)[]
}

export interface ClusterPage {
  readonly clusterId: string
  readonly leaderId: number | null
  readonly epoch: number
  readonly offset: number
  readonly topics: number
  readonly partitions: number
  readonly offline: number
  readonly underReplicated: number
  readonly balancer: 'idle' | 'moving' | 'off' | 'paused' | 'stalled' | 'unknown'
  readonly nodes: readonly NodeRow[]
  readonly problems: readonly Problem[]
  readonly lag: { readonly seconds: number; readonly series: readonly LagSeries[] }
}

export interface TopicRow {
  readonly name: string
  readonly topicId: string
  readonly partitions: number
  readonly replicationFactor: number
  readonly offline: number
  readonly underReplicated: number
}

export interface PartitionRow {
  readonly partition: number
  readonly leader: number | null
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly isReassigning: boolean
  /** For a partition without a leader: the brokers that it waits for, and the remedy. */
  readonly waiting?: string
}

/** The beginning of a key, value or header. */
export interface Preview {
  readonly text: string
  readonly isHex: boolean
  readonly bytes: number
  readonly isCut: boolean
}

export interface RecordRow {
  readonly offset: number
  readonly timestamp: number
  readonly key: Preview | null
  readonly value: Preview | null
  readonly headers: readonly { readonly key: string; readonly value: Preview | null }[]
  readonly headerCount: number
}

export interface RecordsPage {
  readonly leader: number
  readonly startOffset: number
  /** The records from here on wait for an open transaction. */
  readonly stableOffset: number
  readonly endOffset: number
  /** Newest first. */
  readonly rows: readonly RecordRow[]
  /** The `before` parameter of the page with older records. */
  readonly older: number | null
}

/** Each is null if it needs the offsets of a partition without a leader. */
export interface Lag {
  /** The offsets after the committed ones. Null if none is committed. */
  readonly lag: number | null
  /** With all offsets of the partitions without a commit, where the consumers choose their start. */
  readonly maxLag: number | null
}

export interface GroupRow extends Lag {
  readonly groupId: string
  /** The group's protocol: `consumer` is that of KIP-848. */
  readonly type: 'classic' | 'consumer'
  readonly state: string
  readonly coordinator: number
  readonly memberCount: number
  readonly topics: readonly string[]
}

export interface OffsetRow extends Lag {
  readonly topic: string
  readonly partition: number
  readonly committed: number | null
  readonly end: number | null
  readonly memberId: string | null
}

export interface GroupPage extends GroupRow, Listing<OffsetRow> {
  readonly members: readonly { readonly memberId: string; readonly clientId: string; readonly host: string }[]
  readonly warnings: readonly string[]
}

export type Field = readonly [name: string, text: string]

export interface LogRow {
  readonly offset: number
  readonly timeMs: number
  readonly type: string
  readonly fields: readonly Field[]
}

export interface LogPage {
  /** Records up to this offset have been compacted. */
  readonly start: number
  readonly end: number
  /** Newest first. */
  readonly rows: readonly LogRow[]
}

export interface DiffRow {
  readonly table: string
  readonly key: string
  readonly change: 'added' | 'changed' | 'removed'
  readonly fields: readonly { readonly name: string; readonly before?: string; readonly after?: string }[]
}

export interface DiffPage {
  /** The offsets whose images this node can rebuild. */
  readonly start: number
  readonly end: number
  /** The comparison is still running. */
  readonly isPending: boolean
  readonly result: (Listing<DiffRow> & { readonly total: number }) | null
}
