import { command } from '@quorate/store/core'
import { z } from 'zod'
import { cluster } from '../../state/cluster.ts'
import { type Failure, failure } from '../../failure.ts'
import type { Settings } from '../settings.ts'
import { type ConfigChanges, ownConfigs } from './alter-configs.ts'
import { alterEach } from './alter-each.ts'
import { ConfigResource, type ConfigsImage } from '../../state/configs.ts'
import { definitionsOf, type Resource } from './check-configs.ts'

/** Kafka's incremental config operations. `append` and `subtract` apply to lists. */
export const ConfigOperation = { set: 0, delete: 1, append: 2, subtract: 3 } as const

const asked = z.object({
  name: z.string(),
  /** One of `ConfigOperation`. */
  configOperation: z.int(),
  /** Setting a config to null deletes it. */
  value: z.string().nullable().default(null),
})
type Asked = z.output<typeof asked>

/**
 * Changes the named configs of each resource and keeps the others. Each resource changes atomically, or has a failure in the
 * result.
 */
export const incrementalAlterConfigs = (settings: Settings) =>
  command(
    cluster,
    {
      resources: z.array(
        z.object({ resourceType: z.int(), resourceName: z.string(), configs: z.array(asked) }),
      ),
      /** Returns the same result without changing anything. */
      validateOnly: z.boolean().default(false),
    },
    (tx, request, at) =>
      alterEach(tx, at, settings, request, (resource) => changesOf(tx, resource, resource.configs)),
  )

/** The changes that result from applying `configs` to a resource's current values. */
function changesOf(tx: ConfigsImage, resource: Resource, configs: readonly Asked[]): ConfigChanges | Failure {
  const own = ownConfigs(tx, resource)
  const changes = new Map<string, string | null>()
  for (const one of configs) {
    const { name, configOperation, value } = one
    if (configOperation === ConfigOperation.set) changes.set(name, value)
    else if (configOperation === ConfigOperation.delete) changes.set(name, null)
    else {
      const next = changedList(resource, one, own.get(name))
      if (typeof next === 'object') return next
      changes.set(name, next)
    }
  }
  return changes
}

function changedList(
  { resourceType }: Resource,
  { name, configOperation, value }: Asked,
  current: string | undefined,
): string | Failure {
  const { append, subtract } = ConfigOperation
  if (configOperation !== append && configOperation !== subtract)
    return failure('INVALID_REQUEST', `unknown operation ${configOperation}`)
  const definition = definitionsOf.get(resourceType)?.get(name)
  // Kafka changes lists of topics and brokers only.
  const isList = definition?.type === 'LIST' && resourceType <= ConfigResource.broker
  if (!isList) return failure('INVALID_CONFIG', `${name} is not a list`)
  if (value === null) return failure('INVALID_REQUEST', `${name}: append and subtract need a value`)
  const items = (current ?? definition.default ?? '').split(',').filter((item) => item !== '')
  // As in Java, trailing commas are ignored.
  const given = value.replace(/,+$/, '').split(',')
  if (configOperation === append) return [...new Set([...items, ...given])].join(',')
  return items.filter((item) => !given.includes(item)).join(',')
}
