import { pages } from '../../client/pages.ts'
import { RefusedError, ServerError } from '../../errors.ts'
import { createTopics } from '../../topics/create-topics.ts'
import type { TopicsFile, WantedTopic } from '../../topics/topics-file.ts'
import { chunks } from '../chunks.ts'
import { changeConfigs } from '../configs.ts'
import type { Controllers } from '../controllers.ts'
import { failIfRefused, type Outcome, refusalOf } from '../outcome.ts'
import { isThrottleList } from '../reassign-throttles.ts'
import { startReassignment } from '../reassign.ts'
import { type ApplyLimits, type ApplyPlan, type ExistingTopic, planTopics, type TopicChange } from './plan.ts'
import { chooseReplicas, countReplicas } from './replicas.ts'

/** Receives a line of progress. */
type Report = (text: string) => void

/** The controller validates a request in one event-loop tick, so a large one would delay its responses to the followers. */
const perRequest = { mostItems: 200, mostWeight: 2_000 }

/**
 * Compares a file with the cluster, and has the controller validate every step. Changes nothing.
 *
 * @throws TOPICS_FILE_INVALID if pruning could delete a misspelt topic; TOPICS_DIFFER; the code of the first refusal
 */
export async function planApply(
  controllers: Controllers,
  file: TopicsFile,
  limits: ApplyLimits,
  report: Report = () => undefined,
): Promise<ApplyPlan> {
  if (limits.prune && file.suspect !== undefined)
    throw new ServerError(
      'TOPICS_FILE_INVALID',
      file.suspect,
      'Correct or remove the resource, or leave out --prune',
    )
  const existing = new Map<string, ExistingTopic>()
  for await (const page of pages((input) => controllers.execute.describeTopics(input), {})) {
    for (const { name, partitions, configs } of page.topics) existing.set(name, { name, partitions, configs })
    report(`listing: ${existing.size} topics`)
  }
  const isThrottled = (topic: string): boolean =>
    existing.get(topic)!.configs.some(({ name }) => isThrottleList(name))
  const replicated = file.topics.filter(
    ({ name, replicationFactor }) =>
      existing.has(name) && (replicationFactor !== undefined || isThrottled(name)),
  )
  const replicaCounts = await countReplicas(
    controllers,
    replicated.map(({ name }) => name),
  )
  const plan = planTopics(file, { existing, replicaCounts }, limits)
  failIfNamesCollide(plan.create)
  await createAndAlter(controllers, plan, true, report)
  await chooseReplicas(controllers, plan.change)
  return plan
}

/**
 * Applies a validated plan, deletions last. The steps are separate requests: after a failure, plan again.
 *
 * @throws the code of the first refusal
 */
export async function carryOut(
  controllers: Controllers,
  plan: ApplyPlan,
  report: Report = () => undefined,
): Promise<void> {
  await createAndAlter(controllers, plan, false, report)
  // Chosen after growing, because new partitions start with the old replication factor.
  const replicas = await chooseReplicas(controllers, plan.change)
  if (replicas.length > 0) failIfRefused((await startReassignment(controllers, replicas)).partitions)
  await inRequests(
    plan.remove,
    () => 0,
    progress(report, 'deleting'),
    async (names) => {
      const { topics } = await controllers.execute.deleteTopics({ topics: names.map((name) => ({ name })) })
      return topics.map(topicOutcome)
    },
  )
}

/** @throws TOPICS_DIFFER if part of the plan is impossible */
export function failIfImpossible({ impossible }: ApplyPlan): void {
  const [first] = impossible
  if (first === undefined) return
  const more = impossible.length === 1 ? '' : ` (and ${impossible.length - 1} more)`
  throw new ServerError(
    'TOPICS_DIFFER',
    `topic "${first.name}" cannot match the file: ${first.why}${more}`,
    'Resolve the difference, and apply the file again',
  )
}

/** The controller checks this too, but cannot while it validates the two topics in separate requests. */
function failIfNamesCollide(topics: readonly WantedTopic[]): void {
  const seen = new Map<string, string>()
  for (const { name } of topics) {
    if (!/[._]/.test(name)) continue
    const key = name.replaceAll('.', '_')
    const other = seen.get(key)
    if (other !== undefined)
      throw new RefusedError(
        'INVALID_TOPIC_EXCEPTION',
        `topic ${name} collides with ${other}: they differ only in "." and "_"`,
      )
    seen.set(key, name)
  }
}

async function createAndAlter(
  controllers: Controllers,
  { create, change }: ApplyPlan,
  validateOnly: boolean,
  report: Report,
): Promise<void> {
  const phase = (name: string) => progress(report, validateOnly ? 'validating' : name)
  // The cluster's default partition count is not known here.
  await inRequests(
    create,
    ({ partitions = 20 }) => partitions,
    phase('creating'),
    async (some) => (await createTopics(controllers, some, { validateOnly })).map(topicOutcome),
  )
  const configured = change.filter(({ set, unset }) => set.length + unset.length > 0)
  await inRequests(
    configured,
    ({ set, unset }) => set.length + unset.length,
    phase('configuring'),
    (some) => changeConfigs(controllers, some.map(configChanges), { dryRun: validateOnly }),
  )
  const grown = change.flatMap(({ name, partitions }) => (partitions ? [{ name, ...partitions }] : []))
  await inRequests(
    grown,
    ({ from, to }) => to - from,
    phase('growing'),
    async (some) => {
      const topics = some.map(({ name, to }) => ({ name, count: to }))
      return (await controllers.execute.createPartitions({ topics, validateOnly })).topics.map(topicOutcome)
    },
  )
}

async function inRequests<Item>(
  items: readonly Item[],
  weightOf: (item: Item) => number,
  onProgress: (done: number, total: number) => void,
  send: (some: readonly Item[]) => Promise<readonly Outcome[]>,
): Promise<void> {
  let done = 0
  for (const some of chunks(items, { ...perRequest, weightOf })) {
    failIfRefused(await send(some))
    done += some.length
    onProgress(done, items.length)
  }
}

function progress(report: Report, phase: string): (done: number, total: number) => void {
  return (done, total) => report(`${phase}: ${done} of ${total} topics`)
}

function topicOutcome(outcome: { readonly name: string | null }): Outcome {
  return refusalOf(`topic ${outcome.name}`, outcome)
}

function configChanges({ name, set, unset }: TopicChange) {
  return {
    kind: 'topic' as const,
    name,
    set: new Map(set.map(({ config, to }) => [config, to])),
    unset: unset.map(({ config }) => config),
  }
}
