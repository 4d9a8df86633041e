import assert from 'node:assert/strict'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { backupStore, command, event, openStore, restoreStore } from '@quorate/store'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'
import { observed, onDay } from './observed.ts'

/** An event with a set of objects of the given shape. */
function contactsWith(shape: z.ZodRawShape) {
  const fields = { contacts: z.set(z.object(shape)) }
  const listed = event(1, fields)
  return { listed, list: command({ listed }, fields, (tx, input) => tx.listed(input)) }
}

const anonymous = contactsWith({})
const named = contactsWith({ name: z.string() })
const either = contactsWith({ name: z.string().optional() })

async function deploy(path: string, definition: typeof named, contacts: Record<string, unknown>[]) {
  await using store = await openStore(definition, { path, ...onDay(0) })
  await store.execute.list({ contacts: new Set(contacts) })
}

/** A backup and a directory in which events have passed a narrower type. Releases up to 0.13 noted that under `packed-checks-1`. */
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
  obsoleteKeys: ['warnings'],
  async read(path) {
    using seen = observed()
    await using restored = await restoreStore(named, join(path, 'checked.backup'), {
      path: join(path, 'restored'),
      ...onDay(1),
      ...seen.options,
    })
    await restored.execute.list({ contacts: new Set([{ name: 'new' }]) })

    // The last event lacks a name, whatever an earlier check has noted.
    const options = { path: join(path, 'store'), ...onDay(1), ...seen.options }
    await assert.rejects(openStore(named, { ...options, logger: silentLogger }), {
      code: 'STORE_DEFINITION_CHANGED',
    })
    await using store = await openStore(either, options)
    await store.execute.list({ contacts: new Set([{ name: 'new' }]) })
    return {
      restored: await Array.fromAsync(restored.events({}), ({ data }) => data),
      events: await Array.fromAsync(store.events({}), ({ data }) => data),
    }
  },
}
