// Virtual time.
import t from 'tap'
import { z } from 'zod'
import type { Any } from '../../../base/test/support/recorder.ts'
import { unprintable } from '../../../base/test/support/unprintable.ts'
import { command, event, migration, projection, table, upcast } from '../../src/index.ts'
import { ann, byUser, memoryDisk, open, paying, payment, permanent } from './opening.ts'

const rows = table(2, payment, { key: 'user' })
const put = command({ rows }, payment, (tx, row) => tx.rows.set(row))
/** tap would print the `cause`. */
const codeOf = (call: Promise<unknown>) => call.catch((error: Any) => error.code)

for (const [kind, thrown] of Object.entries(unprintable)) {
  const broken = (): never => {
    throw thrown
  }

  t.test(`a command that throws ${kind} fails alone`, async (t) => {
    const store = await open(t, { rows, put, broken: command({}, {}, broken) })
    const [code] = await Promise.all([codeOf(store.execute.broken({})), store.execute.put(ann)])
    t.strictSame([code, store.image.rows.size], ['STORE_COMMAND_FAILED', 1])
  })

  t.test(`the functions of an event keep their codes when they throw ${kind}`, async (t) => {
    const tags = (data: Any) => (data.user === 'ann' ? broken() : [])
    const tagged = await open(t, paying(event(1, payment, { tags, tagsVersion: 1 })), permanent)
    t.equal(await codeOf(tagged.execute.pay(ann)), 'STORE_TAGS_INVALID')

    const reopen = await memoryDisk(t)
    const first = await reopen(paying(event(1, payment, { ...byUser, erased: broken })), permanent)
    await first.execute.pay(ann)
    t.equal(await codeOf(first.execute.touch({}, { erase: { tags: ['user:ann'] } })), 'STORE_ERASURE_FAILED')

    const upcasts = [upcast(1, payment, broken)]
    const second = await reopen(paying(event(3, payment, { ...byUser, upcasts })), permanent)
    t.equal(await codeOf(Array.fromAsync(second.events())), 'STORE_EVENT_UNREADABLE')
  })

  t.test(`a projection and a consumer report a handler that throws ${kind}`, async (t) => {
    const definition = paying()
    const store = await open(t, definition, permanent)
    await store.execute.pay(ann)
    const view = await store.project(projection('view', definition, {}, { Paid: broken } as Any))
    t.equal((await view.failed).code, 'STORE_PROJECTION_FAILED')
    const consumer = await store.consume('mail', {}, broken, { onFailure: 'stop', retries: 0 })
    t.equal((await consumer.failed).code, 'STORE_CONSUMER_FAILED')
  })

  t.test(`a migration that throws ${kind} fails with its code`, async (t) => {
    const reopen = await memoryDisk(t)
    await (await reopen({ rows, put })).execute.put(ann)
    const migrations = [migration(payment, broken)]
    const next = { rows: table(2, { ...payment, cents: z.string() }, { key: 'user', migrations }) }
    t.equal(await codeOf(reopen(next)), 'STORE_MIGRATION_FAILED')
  })
}
