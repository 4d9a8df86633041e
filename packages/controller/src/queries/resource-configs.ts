import { command } from '@quorate/store/core'
import { z } from 'zod'
import { cluster } from '../state/cluster.ts'
import type { Resource } from '../operations/configs/check-configs.ts'
import { type DescribedConfig, describeConfigs } from '../operations/configs/describe-configs.ts'
import type { Settings } from '../operations/settings.ts'
import type { Failure } from '../failure.ts'

const mostNames = 1_000

/** A resource with its configs, or with an error. */
type DescribedResource = Resource & { readonly configs: readonly DescribedConfig[] } & Partial<Failure>

/** Describes the configs of resources as `describeConfigs` does: all of them, or the named ones. */
export const readConfigs = ({ defaultReplicationFactor }: Settings) =>
  command(
    cluster,
    {
      resources: z.array(z.object({ resourceType: z.int(), resourceName: z.string() })).max(100),
      names: z.array(z.string()).max(mostNames).nullable().default(null),
    },
    (tx, { resources, names }) =>
      resources.map((resource): DescribedResource => {
        const found = describeConfigs(
          tx,
          resource,
          names ?? undefined,
          Math.max(1, Math.min(defaultReplicationFactor, tx.brokers.size)),
        )
        return 'error' in found ? { ...resource, configs: [], ...found } : { ...resource, configs: found }
      }),
  )

/** Returns a page of the names of resources of one type that have their own configs, after the name `after`. */
export const listConfigured = command(
  cluster,
  { resourceType: z.int(), after: z.string().nullable().default(null) },
  (tx, { resourceType, after }) => {
    const names = new Set<string>()
    const rows = tx.configs.range({ from: [resourceType, after ?? ''], to: [resourceType + 1] })
    for (const { resourceName } of rows) {
      if (resourceName === after || names.has(resourceName)) continue
      if (names.size === mostNames)
        return { names: [...names], next: { resourceType, after: [...names].at(-1)! } }
      names.add(resourceName)
    }
    return { names: [...names], next: null }
  },
)
