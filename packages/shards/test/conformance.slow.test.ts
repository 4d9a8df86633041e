// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import t from 'tap'
import { storageConformance, type StorageConformanceOptions } from '../src/conformance/index.ts'
import { MemoryStorage } from './support/memory-storage.ts'
import { type Mistake, type RowChange, RowStorage } from './support/row-storage.ts'

type Replica = Awaited<ReturnType<MemoryStorage['open']>>

async function failuresWith<Change>(options: Omit<StorageConformanceOptions<Change>, 'test' | 'queries'>) {
  const runs: Promise<string | undefined>[] = []
  const test = (name: string, run: () => Promise<void>) =>
    runs.push(
      run().then(
        () => undefined,
        () => name,
      ),
    )
  storageConformance({ ...options, test, queries: [null] })
  return (await Promise.all(runs)).filter((name) => name !== undefined)
}

const failuresOf = (create: () => MemoryStorage) => failuresWith({ create, changes: ['a', 'b', 'c'] })

function withFault(edit: (replica: Replica, storage: MemoryStorage, key: string) => Partial<Replica>) {
  const storage = new MemoryStorage()
  const open = storage.open.bind(storage)
  storage.open = async (key) => {
    const replica = await open(key)
    return { ...replica, ...edit(replica, storage, key) }
  }
  return storage
}

function* live(marks: readonly string[]) {
  for (const mark of marks) yield Buffer.from(mark)
}

t.test('a correct storage passes', async (t) => {
  t.strictSame(await failuresOf(() => new MemoryStorage()), [])
})

const faults: Record<string, [RegExp, () => MemoryStorage]> = {
  'lists only replicas with data': [
    /open creates/,
    () => {
      const storage = new MemoryStorage()
      storage.list = async () => [...storage.replicas].flatMap(([key, { version }]) => (version ? key : []))
      return storage
    },
  ],
  'reads the clock in apply': [
    /same results/,
    () =>
      withFault((replica) => ({
        apply: (changes, ...rest) =>
          replica.apply(
            changes.map((mark) => mark + Date.now()),
            ...rest,
          ),
      })),
  ],
  'skips a group without changes': [
    /keeps its data/,
    () =>
      withFault((replica) => ({
        apply: (changes, ...rest) => (changes.length > 0 ? replica.apply(changes, ...rest) : []),
      })),
  ],
  'streams its live state': [
    /ignores later changes/,
    () =>
      withFault((_, { replicas }, key) => ({
        snapshot: () => ({
          version: replicas.get(key)!.version,
          chunks: live(replicas.get(key)!.marks),
        }),
      })),
  ],
  'installs in place': [
    /nothing before its commit/,
    () =>
      withFault((_, { replicas }, key) => ({
        install(version) {
          const stored = Object.assign(replicas.get(key)!, { marks: [] as string[] })
          return {
            write: (chunk) => stored.marks.push(Buffer.from(chunk).toString()),
            commit: () => (stored.version = version),
            abort: () => undefined,
          }
        },
      })),
  ],
}

for (const [name, [expected, create]] of Object.entries(faults))
  t.test(`a storage that ${name} fails`, async (t) => {
    t.match((await failuresOf(create)).join('\n'), expected)
  })

const changes: RowChange[] = ['add', 'add', 'drop', 'add']

/** Undefined for a mistake that shows only after a restart, which the suite cannot cause. */
const mistakes: Record<Mistake, RegExp | undefined> = {
  'applies without a transaction': /error of apply/,
  'has one staging area for all replicas': /install different snapshots/,
  'pages through live rows in a snapshot': /large snapshots/,
  'has one transaction for all replicas': /apply changes at the same time/,
  'clears the live data in an abort': /abort keeps the data/,
  'keeps what an interrupted installation has left': undefined,
  'lists from memory': undefined,
  'limits the changes in one call': /large groups/,
  'derives its sequence counter from the rows of a snapshot': /including counters/,
  'keeps its own sequence counter in an installation': /including counters/,
}

for (const [mistake, expected] of Object.entries(mistakes) as [Mistake, RegExp | undefined][])
  t.test(`a storage that ${mistake} ${expected ? 'fails' : 'is not detected'}`, async (t) => {
    const failures = await failuresWith<RowChange>({
      create: () => new RowStorage(mistake),
      changes,
      ...(mistake === 'applies without a transaction' && { failing: 'fail' }),
    })
    t.match(failures.join('\n'), expected ?? /^$/)
  })

t.test('`failing` passes if apply rolls back, and fails if apply accepts it', async (t) => {
  const failures = (failing: RowChange) => failuresWith({ create: () => new RowStorage(), changes, failing })
  t.match(await Promise.all([failures('fail'), failures('add')]), [[], [/error of apply/]])
})

t.test('a storage that drops the end of a large group fails', async (t) => {
  const create = () =>
    withFault((replica) => ({
      apply: async (marks, ...rest) => void (await replica.apply(marks.slice(0, 100), ...rest)),
    }))
  t.match(await failuresOf(create), [/large groups/])
})

/** Lets one installation be open among all replicas. `whenBusy` gets the end of the open one. */
function withOneInstallation(whenBusy: (ended: Promise<void>) => Promise<void>) {
  let ended: Promise<void> | undefined
  return withFault((replica) => ({
    async install(...args) {
      if (ended !== undefined) await whenBusy(ended)
      const { promise, resolve } = Promise.withResolvers<void>()
      ended = promise
      const installation = await replica.install(...args)
      const end = async (method: 'commit' | 'abort') => {
        await installation[method]()
        ended = undefined
        resolve()
      }
      return { ...installation, commit: () => end('commit'), abort: () => end('abort') }
    },
  }))
}

function withQuota(isExceeded: (storage: MemoryStorage, key: string, added: number) => boolean) {
  const storage = new MemoryStorage()
  storage.hook = (call, key, marks = []) => {
    if (call === 'apply' && isExceeded(storage, key, marks.length)) throw new Error('over the quota')
  }
  return storage
}

const correct: Record<string, () => MemoryStorage> = {
  'applies the changes of all replicas in turn': () => {
    let last: Promise<unknown> = Promise.resolve()
    return withFault((replica) => ({
      apply(...args) {
        const results = last.then(() => sleep(1)).then(() => replica.apply(...args))
        last = results
        return results
      },
    }))
  },
  'makes a second installation wait': () => withOneInstallation((ended) => ended),
  'refuses a second installation': () => withOneInstallation(() => Promise.reject(new Error('busy'))),
  'throws for a third repetition of the samples': () =>
    withQuota(({ replicas }, key, added) => replicas.get(key)!.marks.length + added > 6),
  'has one quota for all replicas': () =>
    withQuota(
      ({ replicas }, _, added) => [...replicas.values()].flatMap(({ marks }) => marks).length + added > 80,
    ),
  'takes 5 ms for each change': () =>
    Object.assign(new MemoryStorage(), {
      hook: (call: string, _: string, marks = []) => call === 'apply' && sleep(5 * marks.length),
    }),
}

for (const [name, create] of Object.entries(correct))
  t.test(`a storage that ${name} passes, and has no transfer left open`, async (t) => {
    const storages: MemoryStorage[] = []
    t.strictSame(await failuresOf(() => storages[storages.push(create()) - 1]!), [])
    t.notOk(storages.some(({ openTransfers }) => openTransfers !== 0))
  })
