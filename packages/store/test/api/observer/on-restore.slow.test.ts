// Virtual time.
import { cpSync, mkdirSync, readdirSync, realpathSync, symlinkSync } from 'node:fs'
import { errorCode, silentLogger, sleep, systemClock } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { eventually, until } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { z } from 'zod'
import {
  backupStore,
  command,
  event,
  identifyStore,
  openStore,
  projection,
  recoverStore,
  restoreStore,
  type Store,
  table,
} from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'

const flags = table(1, { name: z.string() }, { key: 'name' })
const Raised = event(2, { name: z.string() })
const raise = command({ flags, Raised }, flags.fields, (tx, flag) => {
  tx.flags.set(flag)
  tx.Raised(flag)
})
const definition = { flags, Raised, raise }
type Flags = Store<typeof definition>

const peers = { 1: 'node-1', 2: 'node-2' }
const reset = { onRestore: 'reset' } as const
const namesIn = ({ image }: Pick<Flags, 'image'>): string => [...image.flags].map(({ name }) => name).join()
/** Long enough for an observer to lose its leader, and to ask its peers several times. */
const severalChecks = (): Promise<void> => sleep(systemClock, 2_500)

/** Two voters with the flag `kept`, and a backup of that. */
async function setUp(t: Test, common: object = {}) {
  const opened = closers()
  // Registered first, so that the nodes close before their directory is removed.
  t.teardown(() => opened.closeAll())
  const root = realpathSync(t.testdir())
  const network = memoryNetwork()
  const logged: Any[] = []
  const optionsOf = (name: string, more: object): Any => {
    const log = (fields: object, message: string): void => void logged.push({ ...fields, name, message })
    const logger = { ...silentLogger, warn: log, error: log }
    return {
      peers,
      logger,
      auditIntervalMs: 200,
      transport: network.transport(name),
      ...common,
      ...more,
    }
  }
  const open = async (name: string, more: object): Promise<Flags> =>
    opened.add(await openStore(definition, optionsOf(name, more)))
  const voter = (id: number, more: object = {}) => open(`voter ${id}`, { id, path: `${root}/${id}`, ...more })
  const alone = { id: 1, peers: { 1: peers[1] } }
  let voters = await Promise.all([voter(1), voter(2)])
  if ('history' in common) await until(() => voters[0].historyStart !== undefined)
  await voters[0].execute.raise({ name: 'kept' })
  await backupStore(voters[0], `${root}/backup`)
  const stop = () => Promise.all(voters.map((each) => each.close()))
  let restores = 0
  const cluster = {
    root,
    logged,
    open,
    voter,
    alone,
    stop,
    leader: () => voters[0],
    asides: () => readdirSync(root).filter((name) => name.includes('.before-')),
    /** Opens an observer, which then gets the flag `lost`. */
    async observer(more: object): Promise<Flags> {
      const observer = await open('observer', more)
      await observer.execute.raise({ name: 'lost' })
      await observer.barrier()
      return observer
    },
    async restore(more: object = {}): Promise<Flags> {
      await stop()
      const options = optionsOf('restored', { ...alone, path: `${root}/restored-${++restores}`, ...more })
      const restored = opened.add(await restoreStore(definition, `${root}/backup`, options))
      voters = [restored, restored]
      return restored
    },
    /** Copies the voters' directories as they are now. */
    async keepCopies(): Promise<void> {
      await stop()
      for (const id of [1, 2]) cpSync(`${root}/${id}`, `${root}/copy-${id}`, { recursive: true })
      voters = await Promise.all([voter(1), voter(2)])
    },
    async recover(name = 'copy-1'): Promise<Flags> {
      await stop()
      await recoverStore({ path: `${root}/${name}`, reason: 'a test', acceptDataLoss: true })
      return voter(1, { path: `${root}/${name}` })
    },
  }
  return cluster
}

/** Collects what a reader of `changes` and one of `follow` get. */
function readers(store: Flags) {
  const changed: string[] = []
  const followed: string[] = []
  const note = (lines: string[], change: Any): void => {
    // Announcements of the nodes are changes without rows.
    if (change.reset || lines.at(-1)?.slice(6) !== namesIn(change))
      lines.push(`${change.reset ? 'reset' : 'delta'} ${namesIn(change)}`)
  }
  const ended = (async () => {
    for await (const change of store.changes()) note(changed, change)
  })()
  const following = store.follow([{ name: 'reader', read: (change) => note(followed, change) }])
  return { changed, followed, following, ended }
}

for (const how of ['restore', 'recover'] as const) {
  for (const kind of ['with a directory', 'in memory', 'that starts afterwards']) {
    t.test(`an observer ${kind} starts again after ${how}Store`, async (t) => {
      const cluster = await setUp(t)
      const options = { ...reset, ...(kind !== 'in memory' && { path: `${cluster.root}/observer` }) }
      await cluster.keepCopies()
      let observer = await cluster.observer(options)
      if (kind === 'that starts afterwards') await observer.close()
      const restoring = cluster[how]()
      if (kind === 'that starts afterwards')
        observer = await restoring.then(() => cluster.open('later', options))
      const { execute } = observer
      const { changed, followed, following, ended } = readers(observer)
      let hasFailed = false
      void observer.failed.then(() => (hasFailed = true))
      const restored = await restoring
      await following.reached(restored.restoredAt)
      await until(() => changed.at(-1) === 'reset kept')
      await execute.raise({ name: 'new' })
      t.equal(namesIn(observer), 'kept,new')
      await following.reached(observer.offset)
      await until(() => changed.at(-1) === 'delta kept,new')
      for (const lines of [changed, followed]) {
        // A node that starts afterwards may reset before its readers begin.
        t.same(
          lines.slice(0, -2),
          lines.length === 2 && kind === 'that starts afterwards' ? [] : ['reset kept,lost'],
        )
        t.same(lines.slice(-2), ['reset kept', 'delta kept,new'])
      }
      t.equal(observer.restoredAt, restored.restoredAt)
      await until(async () => (await observer.status()).ready)
      t.same((await observer.status()).problems, [])
      t.equal((await backupStore(observer, `${cluster.root}/again`)).offset, observer.offset)
      await observer.close()
      await ended
      t.notOk(hasFailed)
      t.notOk(cluster.logged.some(({ code }) => code === 'STORE_FAILED'))

      const warnings = cluster.logged.filter(({ code }) => code === 'STORE_OBSERVER_RESET')
      t.equal(warnings.length, 1)
      if (kind === 'in memory') return t.same(cluster.asides(), [])
      const movedTo = `${cluster.root}/observer.before-${restored.restoredAt}`
      t.match(warnings[0], { movedTo, message: movedTo })
      await restored.close()
      t.equal(namesIn(await cluster.open('rescue', { path: movedTo })), 'kept,lost')
    })
  }

  t.test(`by default, the message of an observer after ${how}Store names the option`, async (t) => {
    const cluster = await setUp(t)
    await cluster.keepCopies()
    const observer = await cluster.observer({ path: `${cluster.root}/observer` })
    await cluster[how]()
    const code = how === 'recover' ? 'RAFT_COMMITTED_LOST' : 'STORE_CLUSTER_SPLIT'
    const problem = async () => (await observer.status()).problems.find((each) => each.code === code)
    if (how === 'restore') await until(problem)
    const reported = await (how === 'recover' ? observer.failed : problem())
    t.match(reported, { code, message: "onRestore: 'reset'" })
    t.same(cluster.asides(), [])
  })
}

t.test('readers get a reset after a recovery that has lost nothing of the observer', async (t) => {
  const cluster = await setUp(t)
  const observer = await cluster.observer({ ...reset, path: `${cluster.root}/observer` })
  await observer.close()
  await cluster.leader().execute.raise({ name: 'more' })
  await cluster.recover('1')
  const later = await cluster.open('later', { ...reset, path: `${cluster.root}/observer` })
  const { changed } = readers(later)
  await until(() => changed.at(-1) === 'reset kept,lost,more')
  t.same(cluster.asides(), [])
})

t.test('an observer keeps its lost writes from the snapshot of a recovered leader', async (t) => {
  const cluster = await setUp(t)
  const options = { ...reset, path: `${cluster.root}/observer` }
  await cluster.keepCopies()
  await (await cluster.observer(options)).close()
  const recovered = await cluster.recover()
  for (let round = 0; round < 3; round++) {
    for (let count = 0; count < 20; count++) await recovered.execute.raise({ name: 'new' })
    await recovered.snapshot()
  }
  await until(() => recovered.members.view().startOffset! > 20)
  const observer = await cluster.open('later', options)
  await until(() => namesIn(observer) === 'kept,new')
  await recovered.close()
  const path = `${cluster.root}/observer.before-${recovered.restoredAt}`
  t.equal(namesIn(await cluster.open('rescue', { path })), 'kept,lost')
})

t.test('each reset keeps a directory of its own, also behind a symbolic link', async (t) => {
  const cluster = await setUp(t)
  const { root } = cluster
  mkdirSync(`${root}/disk`)
  symlinkSync(`${root}/disk`, `${root}/link`)
  const observer = await cluster.observer({ ...reset, id: 7, listen: 'node-7', path: `${root}/link` })
  const first = await cluster.restore()
  mkdirSync(`${root}/disk.before-${first.restoredAt}`)
  await until(() => observer.restoredAt === first.restoredAt)
  const second = await cluster.restore()
  await until(() => observer.restoredAt === second.restoredAt)
  const names = [first.restoredAt, `${first.restoredAt}-2`, second.restoredAt].map(
    (end) => `disk.before-${end}`,
  )
  t.same(cluster.asides(), names)
  t.same(readdirSync(`${root}/${names[0]}`), [])
  t.match(await identifyStore(`${root}/disk`), { nodeId: 7 })
})

t.test('subscriptions, projections, consumers and pending commands end with the reset', async (t) => {
  const cluster = await setUp(t, { history: 'permanent' })
  const observer = await cluster.observer({ ...reset, path: `${cluster.root}/observer` })
  const seen = table(1, { name: z.string() }, { key: 'name' })
  const view = projection(
    'seen',
    definition,
    { seen },
    { Raised: (tx: Any, { data }: Any) => tx.seen.set(data) },
    { version: 1 },
  )
  const projected = await observer.project(view)
  await projected.reached(observer.offset)
  const handled: string[] = []
  const consume = () => observer.consume('mail', {}, ({ data }) => void handled.push(data.name))
  const consumer = await consume()
  await observer.consumers.reached('mail', observer.offset)
  const subscribed = Array.fromAsync(observer.subscribe()).catch((error: unknown) => error)
  const waiting = projected.reached(Number.MAX_SAFE_INTEGER).catch((error: unknown) => error)
  await cluster.stop()
  await until(() => observer.members.view().leaderId === undefined)
  const pending = observer.execute.raise({ name: 'pending' }).catch((error: unknown) => error)
  await cluster.restore()
  await subscribed

  // These calls are made while the node is being replaced.
  const again = Promise.all([observer.project(view), consume(), observer.execute.raise({ name: 'new' })])
  const subscription = observer.subscribe()[Symbol.asyncIterator]()
  const followed: string[] = []
  await using following = observer.follow([
    { name: 'late', read: (change) => void followed.push(namesIn(change)) },
  ])
  const ends = await Promise.all([subscribed, projected.failed, waiting, consumer.failed, pending])
  t.same(ends.map(errorCode), Array(5).fill('STORE_OBSERVER_RESET'))
  const [rebuilt, restarted] = await again
  const image = await rebuilt.reached(observer.offset)
  t.same([...image.seen], [{ name: 'kept' }, { name: 'new' }])
  await until(() => handled.at(-1) === 'new')
  t.same(handled, ['kept', 'lost', 'kept', 'new'])
  t.match((await subscription.next()).value, { data: { name: 'kept' } })
  await following.reached(observer.offset)
  t.match(followed[0], /^kept(,new)?$/)
  await restarted.close()
})

t.test('an observer keeps its copy without evidence of a restore past its offset', async (t) => {
  const cluster = await setUp(t)
  const { root, alone } = cluster
  const stale = await cluster.restore()
  await stale.close()
  const current = await cluster.restore()
  const observer = await cluster.observer({ ...reset, path: `${root}/observer` })
  await current.close()
  const others: Record<string, () => Promise<Flags>> = {
    'a new cluster with more records': async () => {
      const fresh = await cluster.voter(1, { ...alone, path: `${root}/fresh` })
      for (let count = 0; count < 10; count++) await fresh.execute.raise({ name: 'other' })
      return fresh
    },
    'an earlier restore': () => cluster.voter(1, { ...alone, path: `${root}/restored-1` }),
    'another cluster id': () => cluster.restore({ clusterId: 'other' }),
  }
  for (const [what, open] of Object.entries(others)) {
    await using _ = await open()
    await severalChecks()
    t.same([namesIn(observer), cluster.asides()], ['kept,lost', []], what)
  }
})

t.test('an observer whose voters return from old copies fails as it does by default', async (t) => {
  const cluster = await setUp(t)
  await cluster.keepCopies()
  const observer = await cluster.observer({ ...reset, path: `${cluster.root}/observer` })
  // The copies may repeat the term. If they also wrote as many batches in it, Raft would take the logs for equal.
  for (let count = 0; count < 10; count++) await observer.execute.raise({ name: 'lost' })
  await cluster.stop()
  const [first] = await Promise.all(
    [1, 2].map((id) => cluster.voter(id, { path: `${cluster.root}/copy-${id}` })),
  )
  // The observer follows only a leader of a later term than its own.
  while (
    first!.members.view().term <= observer.members.view().term + 1 &&
    (await observer.status()).problems[0]?.code !== 'STORE_FAILED'
  )
    await eventually('the leadership moves', () => first!.members.transferLeadership())
  t.match(await observer.failed, { code: 'RAFT_COMMITTED_LOST' })
  await t.rejects(observer.execute.raise({ name: 'late' }), { code: 'STORE_FAILED' })
  t.same(cluster.asides(), [])
})

t.test('a voter never resets, however it has become one or is opened', async (t) => {
  const cluster = await setUp(t)
  const { root } = cluster
  const promoted = await cluster.observer({ ...reset, id: 3, listen: 'node-3', path: `${root}/3` })
  await promoted.members.join()
  await promoted.barrier()
  const restored = await cluster.restore()
  const listed = await cluster.voter(2, reset)
  await severalChecks()
  await listed.close()
  await cluster.open('without an id', { ...reset, path: `${root}/2` })
  await severalChecks()
  t.same(cluster.asides(), [])
  t.ok(promoted.offset < restored.restoredAt)
  t.match(
    cluster.logged.filter(({ code }) => code === 'STORE_OPTION_IGNORED'),
    [{ name: 'voter 2' }],
  )
  await t.rejects(openStore(definition, { path: `${root}/alone`, ...reset } as Any), TypeError)
})

t.test('a directory that cannot be moved fails the store', async (t) => {
  const cluster = await setUp(t)
  // The name of its sibling would be too long.
  const path = `${cluster.root}/${'o'.repeat(250)}`
  const observer = await cluster.observer({ ...reset, path })
  const { ended } = readers(observer)
  await cluster.restore()
  t.match(await observer.failed, { code: 'STORE_DIRECTORY_INVALID' })
  await ended
  await t.rejects(observer.barrier(), { code: 'STORE_FAILED' })
  t.match(await observer.status(), { ready: false, problems: [{ code: 'STORE_FAILED' }] })
  t.ok(await identifyStore(path))
})

t.test('a store that is closed during its reset releases its directory', async (t) => {
  const cluster = await setUp(t)
  const path = `${cluster.root}/observer`
  const closing = Promise.withResolvers<void>()
  const warn = ({ code }: Any): void => {
    if (code === 'STORE_OBSERVER_RESET') setImmediate(() => closing.resolve(observer.close()))
  }
  const observer = await cluster.observer({ ...reset, path, logger: { ...silentLogger, warn } })
  const { ended, following } = readers(observer)
  await cluster.restore()
  await Promise.all([closing.promise, ended])
  await t.rejects(following.reached(Number.MAX_SAFE_INTEGER), { code: 'STORE_CLOSED' })
  await t.rejects(observer.execute.raise({ name: 'late' }), { code: 'STORE_CLOSED' })
  const later = await cluster.open('later', { ...reset, path })
  await later.barrier()
  t.equal(namesIn(later), 'kept')
})
