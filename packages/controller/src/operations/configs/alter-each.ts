import { Again, again, type CommandAt, refuse } from '@quorate/store/core'
import { isNested } from '@quorate/store/internal-rows'
import type { Cluster } from '../../state/cluster.ts'
import { type Failure, failure, repeated } from '../../failure.ts'
import type { Settings } from '../settings.ts'
import { earlierTurns, endTurn, forgetTurns } from '../topics/in-turns.ts'
import {
  changesFault,
  type ConfigChanges,
  policyFault,
  prepareChanges,
  writeChanges,
} from './alter-configs.ts'
import { definitionsOf, type Resource, resourceFault } from './check-configs.ts'

/** Configs that one request may name: Kafka's limit of records per batch. */
const mostConfigs = 10_000

/**
 * How many times `partitionsInTurn` a step clears. Clearing is cheaper than an election, and each step waits for a commit. By
 * default a step then has as many partitions as the largest request for new topics.
 */
const clearedPerChange = 20

interface Altered extends Resource {
  readonly configs: readonly { readonly name: string }[]
}

interface Request<R extends Altered> {
  readonly resources: readonly R[]
  readonly validateOnly: boolean
}

/**
 * Changes each resource atomically, or returns its failure. `changesOf` gives the requested changes.
 *
 * A new `min.insync.replicas` can take several steps. Inside an application's command it takes one, because that command relies on it.
 */
export function alterEach<R extends Altered>(
  tx: Cluster,
  at: CommandAt,
  settings: Settings,
  { resources, validateOnly }: Request<R>,
  changesOf: (resource: R) => ConfigChanges | Failure,
) {
  if (resources.reduce((sum, { configs }) => sum + 1 + configs.length, 0) > mostConfigs)
    return refuse('POLICY_VIOLATION', {
      message: `a request may name at most ${mostConfigs} resources and configs`,
    })
  const keyOf = ({ resourceType, resourceName }: Resource): string => `${resourceType} ${resourceName}`
  const twice = repeated(resources.map(keyOf))
  const total = isNested(at) ? Infinity : clearedPerChange * settings.partitionsInTurn
  const budget = { total, left: total }
  const alter = (resource: R, isResumed: boolean): Again | Failure | undefined => {
    if (!definitionsOf.has(resource.resourceType)) return resourceFault(resource)
    if (twice.has(keyOf(resource))) return failure('INVALID_REQUEST', 'the resource is named more than once')
    if (repeated(resource.configs.map(({ name }) => name)).size > 0)
      return failure('INVALID_REQUEST', 'a config is named more than once')
    const changes = changesOf(resource)
    if ('error' in changes) return changes
    const wrong =
      changesFault(tx, resource, changes) ??
      (isResumed ? undefined : policyFault(settings, resource, changes))
    if (wrong !== undefined || validateOnly) return wrong
    if (!prepareChanges(tx, resource, changes, budget)) return again
    writeChanges(tx, resource, changes)
    return undefined
  }
  const distinct = new Map(resources.map((resource) => [keyOf(resource), resource]))
  const earlier = (isNested(at) ? [] : earlierTurns(tx, at)) as readonly Result[][]
  const done = earlier.flat()
  const results: Result[] = []
  for (const resource of [...distinct.values()].slice(done.length)) {
    // A step ends only inside a resource that the policy has accepted.
    const isResumed = earlier.length > 0 && results.length === 0
    const outcome = alter(resource, isResumed)
    // Only the store receives this, so it is not part of the command's type.
    if (outcome instanceof Again)
      return (isResumed ? again : endTurn(tx, at, earlier.length, results)) as never
    results.push(resultOf(resource, outcome))
  }
  forgetTurns(tx, at, earlier.length)
  return [...done, ...results]
}

type Result = ReturnType<typeof resultOf>

function resultOf({ resourceType, resourceName }: Resource, wrong: Failure | undefined) {
  return { resourceType, resourceName, ...wrong }
}
