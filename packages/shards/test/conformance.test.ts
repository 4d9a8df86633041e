import t from 'tap'
import { storageConformance } from '../src/conformance/index.ts'
import { MemoryStorage } from './support/memory-storage.ts'

type Replica = Awaited<ReturnType<MemoryStorage['open']>>

async function failuresOf(create: () => MemoryStorage) {
  const runs: Promise<string | undefined>[] = []
  const test = (name: string, run: () => Promise<void>) =>
    runs.push(
      run().then(
        () => undefined,
        () => name,
      ),
    )
  storageConformance({ test, create, changes: ['a', 'b', 'c'], queries: [null] })
  return (await Promise.all(runs)).filter((name) => name !== undefined)
}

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
