import { sleep } from '@quorate/base'
import { addedReplicas } from '@quorate/controller/internal'
import { z } from 'zod'
import { ServerError } from '../errors.ts'
import { renderTable } from '../render/table.ts'
import { chunks } from './chunks.ts'
import { isApplication } from '../client/broker-storage.ts'
import { pages } from '../client/pages.ts'
import type { Controllers } from './controllers.ts'
import { refusalFields, refusalOf } from './outcome.ts'
import { type Assignment, isMoving, partitionsOfTopics } from './partitions.ts'
import { throttleMoves } from './reassign-throttles.ts'
import type { WantedReplicas } from './reassignment-file.ts'
import type { Waiting } from './waiting.ts'

const brokers = z.array(z.int())
const partition = { topic: z.string(), partition: z.int() }

/** What `reassign list --json` prints: partitions whose replicas are being moved. */
export const reassignmentsOutput = z.array(
  z.strictObject({ ...partition, replicas: brokers, adding: brokers, removing: brokers, inSync: brokers }),
)
type Reassignments = z.output<typeof reassignmentsOutput>

/** What `reassign start` and `reassign cancel` print with `--json`. */
export const reassignedOutput = z.strictObject({
  /** What was there before, in the form of the file: give it to `reassign start` to go back. */
  previous: z.strictObject({
    version: z.literal(1),
    partitions: z.array(z.strictObject({ ...partition, replicas: brokers })),
  }),
  partitions: z.array(z.strictObject({ ...partition, ...refusalFields })),
})
type Reassigned = z.output<typeof reassignedOutput>

/** What `reassign verify` and `reassign wait` print with `--json`. */
export const reassignmentStateOutput = z.array(
  z.strictObject({
    ...partition,
    /** `other`: it has other replicas than were wanted, and is not being moved. `missing`: there is no such partition. */
    state: z.enum(['done', 'moving', 'other', 'missing']),
  }),
)
type ReassignmentStates = z.output<typeof reassignmentStateOutput>

/** Partitions, or topics, that one request takes. */
const atOnce = { mostItems: 1_000 }

/** The partitions whose replicas are being moved. */
export async function listReassignments({ read }: Controllers): Promise<Reassignments> {
  const found: Reassignments = []
  for await (const { partitions } of pages((input) => read.listReassignments(input), {})) {
    for (const { topic, partitionId, replicas, addingReplicas, removingReplicas, isr } of partitions)
      found.push({
        topic,
        partition: partitionId,
        replicas: [...replicas],
        adding: [...addingReplicas],
        removing: [...removingReplicas],
        inSync: [...isr],
      })
  }
  return found
}

/**
 * Starts reassignments. The old replicas stay until the new ones have caught up.
 *
 * If any entry is invalid, nothing is started and only the invalid entries are returned.
 *
 * @param options.throttle - bytes per second for each broker of these reassignments, and of those in progress
 * @param options.warn - receives a warning if the throttle has no effect on a broker
 */
export async function startReassignment(
  controllers: Controllers,
  wanted: readonly WantedReplicas[],
  {
    throttle,
    warn,
  }: { readonly throttle?: number | undefined; readonly warn?: ((text: string) => void) | undefined } = {},
): Promise<Reassigned> {
  const before = await partitionsOf(controllers, wanted)
  const cluster = await controllers.execute.describeCluster()
  const registered = new Map(cluster.brokers.map((broker) => [broker.brokerId, broker]))
  const refused = wanted.flatMap(({ topic, partition, replicas }) => {
    const name = nameOf(topic, partition)
    const refusal = (error: string, why: string) => [
      { topic, partition, error, message: `${name}: ${why}; no reassignment was started` },
    ]
    if (!before.has(name)) return refusal('UNKNOWN_TOPIC_OR_PARTITION', 'the partition does not exist')
    if (new Set(replicas).size < replicas.length)
      return refusal('INVALID_REPLICA_ASSIGNMENT', 'a broker is listed twice')
    const unknown = replicas.find((id) => !registered.has(id))
    return unknown === undefined
      ? []
      : refusal('INVALID_REPLICA_ASSIGNMENT', `broker ${unknown} is not registered`)
  })
  if (refused.length > 0) return { previous: { version: 1, partitions: [] }, partitions: refused }
  if (throttle !== undefined) {
    const without = (ids: readonly number[], others: readonly number[]): number[] =>
      ids.filter((id) => !others.includes(id))
    const begun = (await listReassignments(controllers)).map(
      ({ replicas, adding, removing, topic, partition }) => ({
        topic,
        partition,
        from: without(replicas, adding),
        to: without(replicas, removing),
      }),
    )
    const added = wanted.map(({ topic, partition, replicas: to }) => {
      const { replicas, addingReplicas } = before.get(nameOf(topic, partition))!
      return { topic, partition, from: without(replicas, addingReplicas), to }
    })
    await throttleMoves(controllers, [...begun, ...added], throttle)
    const own = [...new Set(added.flatMap(({ to }) => to))].filter((id) => isApplication(registered.get(id)!))
    if (own.length > 0)
      warn?.(
        `--throttle limits nothing on brokers that copy their own data (${own.join(', ')}); limit the copies in the application`,
      )
  }
  return alter(controllers, wanted, before)
}

/** Stops the moves of these partitions, or of all: they go back to the replicas they had. */
export async function cancelReassignment(
  controllers: Controllers,
  wanted?: readonly Pick<WantedReplicas, 'topic' | 'partition'>[],
): Promise<Reassigned> {
  const given = wanted ?? (await listReassignments(controllers))
  return alter(
    controllers,
    given.map(({ topic, partition }) => ({ topic, partition, replicas: null })),
    await partitionsOf(controllers, given),
  )
}

/** How far a reassignment is. */
export async function reassignmentState(
  controllers: Controllers,
  wanted: readonly WantedReplicas[],
): Promise<ReassignmentStates> {
  const current = await partitionsOf(controllers, wanted)
  return wanted.map(({ topic, partition, replicas }) => {
    const found = current.get(nameOf(topic, partition))
    const isDone = found !== undefined && String(found.replicas) === String(replicas)
    const state = found === undefined ? 'missing' : isMoving(found) ? 'moving' : isDone ? 'done' : 'other'
    return { topic, partition, state }
  })
}

/** @throws REASSIGNMENT_INCOMPLETE if a partition neither has its target replicas nor is moving */
export function failIfIncomplete(states: ReassignmentStates): void {
  const failed = states.filter(({ state }) => state === 'other' || state === 'missing')
  const [first] = failed
  if (first === undefined) return
  const why =
    first.state === 'missing' ? 'does not exist' : 'does not have its target replicas and is not being moved'
  throw new ServerError(
    'REASSIGNMENT_INCOMPLETE',
    `${nameOf(first.topic, first.partition)} ${why} (${failed.length} of ${states.length} partitions failed)`,
    'Run quorate reassign start, and keep the old brokers running until the reassignment completes',
  )
}

/** Waits until the listed partitions, or all that are moving now, have stopped moving. */
export async function waitForReassignment(
  controllers: Controllers,
  wanted: readonly WantedReplicas[] | undefined,
  { clock, signal, report }: Waiting,
  { pollIntervalMs = 1_000 }: { readonly pollIntervalMs?: number } = {},
): Promise<ReassignmentStates> {
  const awaited =
    wanted ??
    (await listReassignments(controllers)).map(({ topic, partition, replicas, removing }) => ({
      topic,
      partition,
      replicas: replicas.filter((id) => !removing.includes(id)),
    }))
  for (;;) {
    const states = await reassignmentState(controllers, awaited)
    const moving = states.filter(({ state }) => state === 'moving').length
    if (moving === 0) return states
    report(`${states.length - moving} of ${states.length} partitions moved`)
    await sleep(clock, pollIntervalMs, signal)
  }
}

/** One line a partition. */
export function reassignmentsTable(reassignments: Reassignments): string {
  const list = (ids: readonly number[]): string => ids.join(' ')
  const rows = reassignments.map(({ topic, partition, replicas, adding, removing, inSync }) => [
    topic,
    partition,
    list(replicas),
    list(adding),
    list(removing),
    list(inSync),
  ])
  return renderTable(
    [
      { title: 'topic' },
      { title: 'partition', align: 'right' },
      { title: 'replicas' },
      { title: 'adding' },
      { title: 'removing' },
      { title: 'in sync' },
    ],
    rows,
  )
}

/** A summary, and the rollback plan. */
export function reassignedView({ previous, partitions }: Reassigned, verb = 'started'): string {
  const done = partitions.filter(({ error }) => error === undefined).length
  return `${verb} the reassignment of ${done} of ${partitions.length} partitions; the previous assignment was\n${JSON.stringify(previous)}`
}

/** One line a partition. */
export function reassignmentStatesTable(states: ReassignmentStates): string {
  return renderTable(
    [{ title: 'topic' }, { title: 'partition', align: 'right' }, { title: 'state' }],
    states.map(({ topic, partition, state }) => [topic, partition, state]),
  )
}

interface Alteration {
  readonly topic: string
  readonly partition: number
  /** Null: those that it had. */
  readonly replicas: readonly number[] | null
}

async function alter(
  controllers: Controllers,
  wanted: readonly Alteration[],
  before: ReadonlyMap<string, Assignment>,
): Promise<Reassigned> {
  const previous = wanted.flatMap(({ topic, partition }) => {
    const found = before.get(nameOf(topic, partition))
    const replicas = found?.replicas.filter((id) => !addedReplicas(found).includes(id))
    return replicas === undefined ? [] : [{ topic, partition, replicas }]
  })
  const partitions: Reassigned['partitions'] = []
  for (const some of chunks(wanted, atOnce)) {
    const byTopic = Map.groupBy(some, ({ topic }) => topic)
    const topics = Array.from(byTopic, ([name, all]) => ({
      name,
      partitions: all.map(({ partition: partitionIndex, replicas }) => ({ partitionIndex, replicas })),
    }))
    const answer = await controllers.execute.alterPartitionReassignments({ topics })
    for (const { name: topic, partitions: outcomes } of answer.topics)
      for (const { partitionIndex: partition, ...outcome } of outcomes)
        partitions.push({ topic, partition, ...refusalOf(nameOf(topic, partition), outcome) })
  }
  return { previous: { version: 1, partitions: previous }, partitions }
}

/** The assignments of the listed partitions that exist. @throws UNKNOWN_TOPIC_OR_PARTITION if a topic does not */
async function partitionsOf(
  controllers: Controllers,
  wanted: readonly Pick<WantedReplicas, 'topic' | 'partition'>[],
): Promise<ReadonlyMap<string, Assignment>> {
  const listed = new Set(wanted.map(({ topic, partition }) => nameOf(topic, partition)))
  const found = new Map<string, Assignment>()
  const topics = [...new Set(wanted.map(({ topic }) => topic))]
  for await (const { topic, partitionId, replicas, addingReplicas, removingReplicas } of partitionsOfTopics(
    controllers,
    topics,
  )) {
    const name = nameOf(topic, partitionId)
    if (listed.has(name)) found.set(name, { replicas, addingReplicas, removingReplicas })
  }
  return found
}

function nameOf(topic: string, partition: number): string {
  return `${topic}-${partition}`
}
