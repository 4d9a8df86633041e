import { join } from 'node:path'
import { backupStore, command, event, openStore, restoreStore } from '@quorate/store'
import { until } from '@quorate/testkit'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'
import { observed, onDay } from './observed.ts'

/** An event with a set of objects of the given shape. */
function contactsWith(shape: z.ZodRawShape) {
  const fields = { contacts: z.set(z.object(shape)) }
  const listed = event(1, fields)
  return { listed, list: command({ listed }, fields, (tx, input) => tx.listed(input)) }
}

// The types alone refuse the change from the first to the second.
const anonymous = contactsWith({})
const named = contactsWith({ name: z.string() })

async function deploy(path: string, definition: typeof named, contacts: Record<string, unknown>[]) {
  await using store = await openStore(definition, { path, ...onDay(0) })
  await store.execute.list({ contacts: new Set(contacts) })
}

/** Both keys of `packed-checks-1`: a backup has `checked`, and a directory has `accepted`. */
export const packedChecks: Fixture = {
  async write(path) {
    const directory = join(path, 'store')
    await deploy(directory, anonymous, [])
    {
      await using store = await openStore(named, { path: directory, ...onDay(0) })
      await backupStore(store, join(path, 'checked.backup'))
    }
    await deploy(directory, named, [{ name: 'Zoë' }])
    await deploy(directory, anonymous, [{}])
  },
  async read(path) {
    using seen = observed()
    // Without `checked`, a restore goes by the types.
    await using restored = await restoreStore(named, join(path, 'checked.backup'), {
      path: join(path, 'restored'),
      ...onDay(1),
      ...seen.options,
    })
    await restored.execute.list({ contacts: new Set([{ name: 'new' }]) })

    // Without `accepted`, the store would not warn of the last event, which lacks a name.
    const warnings: unknown[] = []
    const warn = (fields: object): void => void warnings.push(Reflect.get(fields, 'code'))
    const logger = { ...seen.options.logger, warn }
    await using store = await openStore(named, { path: join(path, 'store'), ...onDay(1), logger })
    await until(() => warnings.includes('STORE_RULE_VIOLATED'))
    await store.execute.list({ contacts: new Set([{ name: 'new' }]) })
    return {
      warnings,
      restored: await Array.fromAsync(restored.events({}), ({ data }) => data),
      events: await Array.fromAsync(store.events({}), ({ data }) => data),
    }
  },
}
