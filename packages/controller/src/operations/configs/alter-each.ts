import { refuse } from '@quorate/store/core'
import type { Cluster } from '../../state/cluster.ts'
import { type Failure, failure, repeated } from '../../failure.ts'
import type { Settings } from '../settings.ts'
import { changesFault, type ConfigChanges, policyFault, writeChanges } from './alter-configs.ts'
import { definitionsOf, type Resource, resourceFault } from './check-configs.ts'

/** Configs that one request may name: Kafka's limit of records per batch. */
const mostConfigs = 10_000

interface Altered extends Resource {
  readonly configs: readonly { readonly name: string }[]
}

interface Request<R extends Altered> {
  readonly resources: readonly R[]
  readonly validateOnly: boolean
}

/** Changes each resource atomically, or returns its failure. `changesOf` gives the requested changes. */
export function alterEach<R extends Altered>(
  tx: Cluster,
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
  const alter = (resource: R): Failure | undefined => {
    if (!definitionsOf.has(resource.resourceType)) return resourceFault(resource)
    if (twice.has(keyOf(resource))) return failure('INVALID_REQUEST', 'the resource is named more than once')
    if (repeated(resource.configs.map(({ name }) => name)).size > 0)
      return failure('INVALID_REQUEST', 'a config is named more than once')
    const changes = changesOf(resource)
    if ('error' in changes) return changes
    const wrong = changesFault(tx, resource, changes) ?? policyFault(settings, resource, changes)
    if (wrong === undefined && !validateOnly) writeChanges(tx, resource, changes)
    return wrong
  }
  const distinct = new Map(resources.map((resource) => [keyOf(resource), resource]))
  return Array.from(distinct.values(), (resource) => {
    const { resourceType, resourceName } = resource
    return { resourceType, resourceName, ...alter(resource) }
  })
}
