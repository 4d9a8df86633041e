import { errorCode, silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { eventually, startProxy, until } from '@quorate/testkit'
import t from 'tap'
import { sharedStoreId } from '../../src/backends/shared/shared-ordering.ts'
import { moveStore, type Ordering, type StoreOptions } from '../../src/index.ts'
import { range, sizable } from '../support/notes.ts'
import { connectStore, openStore } from '../support/patient.ts'

/** A database with shared logs. */
export interface Database {
  readonly hasHistory: boolean
  logOf(name: string, options?: { readonly listen: string }): Ordering
  /** Leaves the log as release 0.9 creates it. */
  deleteId(name: string): Promise<unknown>
  /** Leaves the id behind. */
  deleteLog(name: string): Promise<unknown>
}

const open = (options: StoreOptions) => openStore(sizable, { ...options, logger: silentLogger })

/** Opens and closes a store. */
export async function idOf(log: Ordering): Promise<string | undefined> {
  await using _ = await open({ log })
  return sharedStoreId(log)
}

function connect(peers: readonly string[]) {
  const warnings: unknown[] = []
  const logger = { ...silentLogger, warn: ({ code }: { code?: string }) => void warnings.push(code) }
  return Object.assign(connectStore(sizable, { peers, logger }), { warnings })
}

/** Tests the ids of the stores in `database`, and what clients do with them. */
export function storeIdsOn(database: Database): void {
  t.test('processes that open a store together agree on its id', async (t) => {
    const ids = new Set<string | undefined>()
    const openThree = async (): Promise<number> => {
      for (const id of await Promise.all(range(3).map(() => idOf(database.logOf('agreed'))))) ids.add(id)
      return ids.size
    }
    t.same([await openThree(), await openThree()], [1, 1])
    await database.deleteId('agreed')
    t.equal(await openThree(), 2, 'a store of release 0.9 gets one')
    await database.deleteLog('agreed')
    t.equal(await openThree(), 3, 'a recreated store gets a new one')
  })
  replacedStores(database)
  movedStores(database)
}

function replacedStores(database: Database): void {
  for (const option of ['listen', 'clientListeners'] as const)
    t.test(`a client tells a restart from another store at the address of \`${option}\``, async (t) => {
      const listen = await freeAddress()
      const history = database.hasHistory && ({ history: 'permanent' } as const)
      const serve = (name: string) =>
        open(
          option === 'listen'
            ? { ...history, log: database.logOf(option + name, { listen }) }
            : { ...history, log: database.logOf(option + name), clientListeners: [{ listen }] },
        )
      await using other = await serve('b')
      await other.execute.generate({ from: 10, count: 9, bytes: 0 })
      await other.execute.say({ from: 10, bytes: 0 })
      await other.close()
      await using first = await serve('a')
      await first.execute.say({ bytes: 0 })
      await using client = connect([listen])
      const changes = client.changes({ tables: ['notes'] })[Symbol.asyncIterator]()
      const events = history && client.subscribe({ after: 0 })[Symbol.asyncIterator]()
      await changes.next()
      if (events) await events.next()

      await first.close()
      await using restarted = await serve('a')
      await client.execute.put({ id: 1, text: '' })
      t.match((await changes.next()).value, { reset: false, rows: { notes: [{ key: 1 }] } })
      t.notOk(client.warnings.includes('STORE_CLUSTER_SPLIT'))

      await restarted.close()
      await using stranger = await serve('b')
      // After two short connections, the transport pauses before the next.
      await until(async () => {
        const outcome = await client.read.echo({ bytes: 1 }).catch((error: unknown) => error)
        if (!(outcome instanceof Error)) throw new Error('the other store has responded')
        return outcome.message.includes('belongs to another store')
      })
      t.ok(client.warnings.includes('STORE_CLUSTER_SPLIT'))

      await stranger.close()
      await using back = await serve('a')
      await back.execute.say({ from: 1, bytes: 0 })
      await back.execute.put({ id: 2, text: '' })
      t.match((await changes.next()).value, { reset: false, rows: { notes: [{ key: 2 }] } })
      if (events) t.match(await events.next(), { value: { data: { id: 1 } } })
    })
}

function movedStores(database: Database): void {
  let logs = 0
  const places = {
    'a shared log': (listen: string): StoreOptions => ({
      log: database.logOf(`moved-${logs++}`, { listen }),
    }),
    'a quorum': (listen: string, path: string): StoreOptions => ({ path, id: 1, peers: { 1: listen } }),
    'one disk': (listen: string, path: string): StoreOptions => ({ path, clientListeners: [{ listen }] }),
  }
  for (const [from, to] of [
    ['a quorum', 'a shared log'],
    ['one disk', 'a shared log'],
    ['a shared log', 'a shared log'],
    ['a shared log', 'a quorum'],
  ] as const)
    t.test(`after a move from ${from} to ${to}, the source fails no command of the target`, async (t) => {
      const path = t.testdir()
      const [old, listen] = [await freeAddress(), await freeAddress()]
      await using proxy = await startProxy({ host: '127.0.0.1', port: Number(listen.split(':')[1]) })
      const advertised = `127.0.0.1:${proxy.port}`
      await using source = await open(places[from](old, `${path}/source`))
      await using client = connect([old, advertised])
      await client.execute.put({ id: 0, text: '' })
      const place = places[to](await freeAddress(), `${path}/target`)
      await using target = await moveStore(source, { ...place, clientListeners: [{ listen, advertised }] })
      await eventually('the client follows', () => client.execute.put({ id: 1, text: '' }).then(() => true))

      const heal = proxy.toClient.cut()
      client.warnings.length = 0
      let isOver = false
      const call = client.execute
        .put({ id: 2, text: '' })
        .then(() => 'done', errorCode)
        .finally(() => (isOver = true))
      await until(() => target.image.notes.size === 3)
      // The client looks for another leader after half a second, and finds the source. It does not repeat an earlier warning of that.
      const healMs = performance.now() + 3_000
      await until(
        () => isOver || client.warnings.includes('STORE_CLUSTER_SPLIT') || performance.now() > healMs,
      )
      heal()
      t.equal(await call, 'done')
    })
}
