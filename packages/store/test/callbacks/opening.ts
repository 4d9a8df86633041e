import { silentLogger } from '@quorate/base'
import { openMemoryLog, openMemorySnapshots } from '@quorate/log/memory'
import type { Test } from 'tap'
import { z } from 'zod'
import type { Any } from '../../../base/test/support/recorder.ts'
import { command, event, openStore } from '../../src/index.ts'
import { localOrdering } from '../../src/backends/local/local-ordering.ts'

export const quiet = { logger: silentLogger }
export const permanent = { ...quiet, history: 'permanent' } as const

export const payment = { user: z.string(), cents: z.int() }
export const byUser = { tags: ({ user }: Any) => [`user:${user}`], tagsVersion: 1 }
export const ann = { user: 'ann', cents: 1 }
export const bob = { user: 'bob', cents: 2 }

/** A definition with one event, a command that writes it, and one that writes nothing. */
export function paying(Paid: Any = event(1, payment, byUser)): Any {
  const pay = command({ Paid }, payment, (tx: Any, input) => void tx.Paid(input))
  return { Paid, pay, touch: command({}, {}, () => undefined) }
}

/** Returns a function that opens a store on one log in memory, after it has closed the previous one. */
export async function memoryDisk(t: Test) {
  const disk = { log: await openMemoryLog(), snapshots: await openMemorySnapshots() }
  let store: Any
  t.teardown(() => store?.close())
  return async (definition: Any, options: object = quiet): Promise<Any> => {
    await store?.close()
    store = await openStore(definition, { log: localOrdering(disk), ...options })
    return store
  }
}

export async function open(t: Test, definition: Any, options?: object): Promise<Any> {
  return (await memoryDisk(t))(definition, options)
}
