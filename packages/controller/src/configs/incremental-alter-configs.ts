import { command } from '@quorate/store'
import { z } from 'zod'
import { cluster } from '../cluster/cluster.ts'
import { type Failure, failure } from '../failure.ts'
import type { Settings } from '../settings.ts'
import { type ConfigChanges, ownConfigs } from './alter-configs.ts'
import { alterEach } from './alter-each.ts'
import { ConfigResource, type ConfigsImage } from './configs.ts'
import { definitionsOf, type Resource } from './check-configs.ts'

/** What is done to a config, in Kafka's numbers. The last two change lists. */
export const ConfigOperation = { set: 0, delete: 1, append: 2, subtract: 3 } as const

const asked = z.object({
  name: z.string(),
  /** One of `ConfigOperation`. */
  configOperation: z.int(),
  /** Null, where one is set: it is deleted. */
  value: z.string().nullable().default(null),
})
type Asked = z.output<typeof asked>

/**
 * Changes some configs of each resource, and leaves its others. Every resource changes as a whole, or is answered with a
 * failure.
 */
export const incrementalAlterConfigs = (settings: Settings) =>
  command(
    cluster,
    {
      resources: z.array(
        z.object({ resourceType: z.int(), resourceName: z.string(), configs: z.array(asked) }),
      ),
      /** Nothing changes; the answer is the same. */
      validateOnly: z.boolean().default(false),
    },
    (tx, request) =>
      alterEach(tx, settings, request, (resource) => changesOf(tx, resource, resource.configs)),
  )

/** What `configs` come to where they are done to what a resource has. */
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
    return failure('INVALID_REQUEST', `there is no operation ${configOperation}`)
  const definition = definitionsOf.get(resourceType)?.get(name)
  // Kafka changes lists of topics and brokers only.
  const isList = definition?.type === 'LIST' && resourceType <= ConfigResource.broker
  if (!isList) return failure('INVALID_CONFIG', `${name} is not a list`)
  if (value === null) return failure('INVALID_REQUEST', `${name}: what to append or subtract is missing`)
  const items = (current ?? definition.default ?? '').split(',').filter((item) => item !== '')
  // As in Java, commas at the end say nothing.
  const given = value.replace(/,+$/, '').split(',')
  if (configOperation === append) return [...new Set([...items, ...given])].join(',')
  return items.filter((item) => !given.includes(item)).join(',')
}
