import type { TopicsFile, WantedTopic } from '../../topics/topics-file.ts'
import { isThrottleList } from '../reassign-throttles.ts'

/** The current state of a topic. */
export interface ExistingTopic {
  readonly name: string
  readonly partitions: number
  /** Its config overrides. */
  readonly configs: readonly { readonly name: string; readonly value: string }[]
}

/** The distinct replica counts among a topic's partitions. */
export interface ReplicaCounts {
  readonly settled: Set<number>
  /** The targets of reassignments in progress. */
  readonly moving: Set<number>
}

/** The changes to an existing topic. Absent fields stay as they are. */
export interface TopicChange {
  readonly name: string
  readonly partitions?: { readonly from: number; readonly to: number }
  readonly replicationFactor?: { readonly from: number; readonly to: number }
  readonly set: readonly { readonly config: string; readonly from?: string; readonly to: string }[]
  readonly unset: readonly { readonly config: string; readonly from: string }[]
}

/** The steps from the existing topics to those of a file. */
export interface ApplyPlan {
  readonly create: readonly WantedTopic[]
  readonly change: readonly TopicChange[]
  readonly unchanged: readonly string[]
  readonly remove: readonly string[]
  /** Differences that cannot be applied. `why` has no final full stop. */
  readonly impossible: readonly { readonly name: string; readonly why: string }[]
}

/** The destructive steps that a plan may take. */
export interface ApplyLimits {
  /** Delete topics that the file lacks, except internal ones, whose names start with `__`. */
  readonly prune: boolean
  /** Change replication factors. */
  readonly reassign: boolean
}

/** The state that a file is compared with. */
export interface ClusterTopics {
  readonly existing: ReadonlyMap<string, ExistingTopic>
  /** For the existing topics whose replication factor the file sets, or that have throttled replicas. */
  readonly replicaCounts: ReadonlyMap<string, ReplicaCounts>
}

/** Compares topics by name. An absent partition or replica count stays as it is; a config that the file lacks is unset. */
export function planTopics(
  { topics, unmanaged }: TopicsFile,
  { existing, replicaCounts }: ClusterTopics,
  { prune, reassign }: ApplyLimits,
): ApplyPlan {
  const change: TopicChange[] = []
  const unchanged: string[] = []
  const impossible: { name: string; why: string }[] = []
  for (const topic of topics) {
    const { name } = topic
    const found = existing.get(name)
    if (found === undefined) continue
    const partitions = partitionStep(topic, found)
    const replicationFactor = replicaStep(topic, replicaCounts.get(name), reassign)
    const reasons = [partitions, replicationFactor].filter((step) => typeof step === 'string')
    for (const why of reasons) impossible.push({ name, why })
    const steps = {
      ...(typeof partitions === 'object' && { partitions }),
      ...(typeof replicationFactor === 'object' && { replicationFactor }),
    }
    const { set, unset } = configSteps(topic, found, (replicaCounts.get(name)?.moving.size ?? 0) > 0)
    if (Object.keys(steps).length + set.length + unset.length > 0) change.push({ name, ...steps, set, unset })
    else if (reasons.length === 0) unchanged.push(name)
  }
  const listed = new Set(prune ? topics.map(({ name }) => name) : [])
  const isPruned = (name: string): boolean =>
    prune && !listed.has(name) && !unmanaged?.has(name) && !name.startsWith('__')
  return {
    create: topics.filter(({ name }) => !existing.has(name)),
    change,
    unchanged,
    remove: [...existing.keys()].filter(isPruned),
    impossible,
  }
}

/** Whether the plan has no steps. */
export function isDone({ create, change, remove }: ApplyPlan): boolean {
  return create.length + change.length + remove.length === 0
}

/** A change of a count, the reason why it is impossible, or nothing. */
type Step = { readonly from: number; readonly to: number } | string | undefined

function partitionStep({ partitions: to }: WantedTopic, { partitions: from }: ExistingTopic): Step {
  if (to === undefined || to === from) return undefined
  return to > from ? { from, to } : `it has ${from} partitions, and partitions cannot be removed`
}

function replicaStep(
  { replicationFactor: to }: WantedTopic,
  counts: ReplicaCounts | undefined,
  reassign: boolean,
): Step {
  if (to === undefined || counts === undefined) return undefined
  const target = [...counts.moving].find((count) => count !== to)
  if (target !== undefined)
    return `a reassignment to replication factor ${target} is in progress; wait for it or cancel it`
  const from = [...counts.settled].find((count) => count !== to)
  if (from === undefined) return undefined
  return reassign
    ? { from, to }
    : `it has partitions with replication factor ${from}, and --reassign is not set`
}

/** A running reassignment keeps its throttle, which the balancer or `reassign start` has set. */
function configSteps(
  wanted: WantedTopic,
  found: ExistingTopic,
  isMoving: boolean,
): Pick<TopicChange, 'set' | 'unset'> {
  const current = new Map(found.configs.map(({ name, value }) => [name, value]))
  const set = Object.entries(wanted.configs).flatMap(([config, to]) => {
    const from = current.get(config)
    return from === to ? [] : [from === undefined ? { config, to } : { config, from, to }]
  })
  const unset = Array.from(current, ([config, from]) => ({ config, from })).filter(
    ({ config }) => !Object.hasOwn(wanted.configs, config) && !(isMoving && isThrottleList(config)),
  )
  return { set, unset }
}
