// Virtual time.
import { type Logger, silentLogger } from '@quorate/base'
import { openMemoryLog } from '@quorate/log/memory'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore, type Ordering, StoreError, table } from '../../src/index.ts'
import { localOrdering } from '../../src/backends/local/local-ordering.ts'

const rows = table(1, { id: z.string() }, { key: 'id' })

/** The same outline for both versions, so that only the replay can tell them apart. */
function application(isBroken: boolean) {
  const Added = event(2, { id: z.string() }).changes({ rows }, (tx, row) => {
    if (isBroken) throw new Error('a bug')
    tx.rows.set(row)
  })
  const add = command({ Added }, Added.fields, (tx, row) => tx.Added(row))
  const buggy = command({ rows }, {}, function readsMissingRow(tx) {
    return tx.rows.get('x')!.id
  })
  return { rows, Added, add, buggy }
}

for (const kind of ['single node', 'member'] as const) {
  t.test(`a failed replay rejects the open of a ${kind}, and releases the directory`, async (t) => {
    const path = t.testdir()
    const member = { id: 1, peers: { 1: 'one' }, transport: memoryNetwork().transport('one') }
    const options = kind === 'member' ? { path, ...member } : { path }
    const first = await openStore(application(false), options)
    await first.execute.add({ id: 'a' })
    await first.close()

    await t.rejects(openStore(application(true), options), { code: 'STORE_FOLD_FAILED', message: /Added/ })

    await using again = await openStore(application(false), options)
    t.equal(again.image.rows.size, 1)
  })
}

t.test('a failed store rejects commands with STORE_FAILED, and close waits for the backend', async (t) => {
  const log: Ordering = localOrdering({ log: await openMemoryLog() })
  const [failure, released] = [Promise.withResolvers<Error>(), Promise.withResolvers<void>()]
  let closes = 0
  Object.assign(log, {
    failed: failure.promise,
    close: () => (++closes === 1 ? released.promise : undefined),
  })
  const store = await openStore(application(false), { log })
  const cause = new Error('the disk is gone')
  failure.resolve(cause)
  await store.failed

  await t.rejects(store.execute.add({ id: 'a' }), { code: 'STORE_FAILED', cause })
  let isClosed = false
  const closing = store.close().then(() => (isClosed = true))
  await new Promise(setImmediate)
  t.notOk(isClosed)
  released.resolve()
  await closing
  await t.rejects(store.execute.add({ id: 'a' }), { code: 'STORE_FAILED' })
})

t.test('a bug in a command names the command, keeps its cause, and is logged on the leader', async (t) => {
  const path = t.testdir()
  const network = memoryNetwork()
  const logged: { err?: Error; command?: string }[] = []
  const logger: Logger = { ...silentLogger, error: (fields) => void logged.push(fields) }
  const common = { peers: { 1: 'one' } }
  const definition = application(false)
  const transport = network.transport('one')
  await using leader = await openStore(definition, { ...common, path, id: 1, transport, logger })
  await using remote = await openStore(definition, { ...common, transport: network.transport('two') })

  const expected = {
    code: 'STORE_COMMAND_FAILED',
    message: /buggy threw TypeError/,
    details: { command: 'buggy' },
  }
  await t.rejects(remote.execute.buggy({}), expected)
  t.match(logged, [{ command: 'buggy', err: { stack: /readsMissingRow/ } }])

  const error: unknown = await leader.execute.buggy({}).catch((thrown: unknown) => thrown)
  t.type(error, StoreError)
  t.match(error, { ...expected, cause: { stack: /readsMissingRow/ } })
})
