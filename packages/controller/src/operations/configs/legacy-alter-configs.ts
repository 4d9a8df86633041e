import { command } from '@quorate/store/core'
import { z } from 'zod'
import { cluster } from '../../state/cluster.ts'
import type { Settings } from '../settings.ts'
import { ownConfigs } from './alter-configs.ts'
import { alterEach } from './alter-each.ts'

const given = z.object({ name: z.string(), value: z.string().nullable() })

/** Replaces all configs of each resource. Each resource changes atomically, or has a failure in the result. */
export const legacyAlterConfigs = (settings: Settings) =>
  command(
    cluster,
    {
      resources: z.array(
        z.object({ resourceType: z.int(), resourceName: z.string(), configs: z.array(given) }),
      ),
      /** Returns the same result without changing anything. */
      validateOnly: z.boolean().default(false),
    },
    (tx, request, at) =>
      alterEach(tx, at, settings, request, (resource) => {
        const changes = new Map<string, string | null>()
        for (const name of ownConfigs(tx, resource).keys()) changes.set(name, null)
        for (const { name, value } of resource.configs) changes.set(name, value)
        return changes
      }),
  )
