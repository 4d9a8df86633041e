import { silentLogger, systemClock } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'
import { packValue } from '@quorate/store/internal'
import t from 'tap'
import { openDatabase } from '../../../src/built-in/database.ts'
import { decodeEffects, type Effect, encodeEffects, revision } from '../../../src/built-in/format.ts'
import { withDefinition } from '../../../src/built-in/serve-definition.ts'
import { keyOf } from '../../../src/format/keys.ts'
import { emptyHead, nextGroup } from '../../../src/format/version.ts'
import type { ShardReplica, ShardStorage } from '../../../src/index.ts'
import { limitsOf } from '../../../src/limits.ts'
import type { Host } from '../../../src/server/extension.ts'
import { MemoryStorage } from '../../support/memory-storage.ts'
import type { Disk } from '../disk.ts'
import { drawMark } from '../marks.ts'
import { SimulatedDatabase } from '../tables/database.ts'
import { keyAt, listsIn, marksIn } from '../tables/definition.ts'

/** A storage, and how it represents marks. */
interface Subject {
  start(): Promise<{ storage: ShardStorage; close: () => unknown }>
  changeOf(mark: string, index: number): unknown
  marksOf(chunk: Uint8Array): string[]
}

const partitions = [0, 1, 2].map((partitionId) => ({ topicId: 'a'.repeat(22), partitionId }))
const hex = (bytes: Uint8Array | null | undefined) => bytes && Buffer.from(bytes).toString('hex')

function tablesOn(databaseAt: Parameters<typeof withDefinition>[2], path: string): Subject {
  const metrics = { set: () => undefined, add: () => undefined }
  const fail = (error: Error) => void t.error(error)
  const host = { clock: systemClock, logger: silentLogger, limits: limitsOf({}), metrics, report: fail, fail }
  return {
    async start() {
      const { options, extension } = withDefinition(
        listsIn(4, undefined),
        { path, minFreeBytes: 0 } as never,
        databaseAt,
      )
      const opened = await extension.open(host as unknown as Host)
      return { storage: options.storage, close: () => opened.close() }
    },
    changeOf: (mark, index) =>
      new Uint8Array(encodeEffects([[`marks/${keyAt(index, mark)}`, packValue(mark)] satisfies Effect])),
    marksOf: (chunk) => marksIn(decodeEffects(chunk)!),
  }
}

function ownStorage(): Subject {
  const storage = new MemoryStorage() as ShardStorage
  return {
    start: async () => ({ storage, close: () => undefined }),
    changeOf: (mark) => mark,
    marksOf: (chunk) => [Buffer.from(chunk).toString()],
  }
}

async function snapshotOf(replica: ShardReplica) {
  const { version, chunks } = await replica.snapshot(revision)
  const copies = []
  for await (const chunk of chunks) copies.push(new Uint8Array(chunk))
  return { version, chunks: copies }
}

/**
 * Applies, installs and removes across restarts, which also interrupt installations.
 *
 * @param view - replaces the storage as the source of what is returned
 * @returns the replicas after each step
 */
async function statesOf(subject: Subject, seed: number, view?: () => unknown[]) {
  const random = seededRandom(seed)
  const states = []
  let serial = 0
  for (let start = 0; start < 5; start++) {
    const { storage, close } = await subject.start()
    const listed = new Set(await storage.list())
    const opened = new Map<string, ShardReplica>()
    for (const partition of partitions)
      if (listed.has(keyOf(partition)))
        opened.set(keyOf(partition), await storage.open(keyOf(partition), partition))
    const observe = async () => {
      const state = []
      for (const key of [...(await storage.list())].toSorted()) {
        const replica = opened.get(key)!
        const { chunks } = await snapshotOf(replica)
        state.push([key, hex(await replica.version()), chunks.flatMap((chunk) => subject.marksOf(chunk))])
      }
      return state
    }
    for (let step = 0; step < 12; step++) {
      states.push(view?.() ?? (await observe()))
      const partition = random.pick(partitions)
      const key = keyOf(partition)
      const replica = opened.get(key)
      const version = nextGroup(emptyHead(key), [0, ++serial, 1], revision, []).bytes.slice()
      const action =
        step === 11 ? 'interrupt' : random.pick(['apply', 'apply', 'apply', 'commit', 'abort', 'remove'])
      if (replica === undefined) opened.set(key, await storage.open(key, partition))
      else if (action === 'apply') {
        const change = () => subject.changeOf(drawMark(random, ++serial, 0.5), serial)
        await replica.apply(Array.from({ length: random.upTo(15) }, change), version, revision)
      } else if (action === 'remove') {
        opened.delete(key)
        await storage.remove(key)
      } else {
        const { chunks } = await snapshotOf(random.pick([...opened.values()]))
        const installation = await replica.install(version, revision)
        for (const chunk of chunks) await installation.write(chunk)
        if (action !== 'interrupt') await (action === 'commit' ? installation.commit() : installation.abort())
      }
    }
    await close()
  }
  return states
}

for (let seed = 1; seed <= 3; seed++)
  t.test(`the simulator's storages hold what the tables on LevelDB do, with seed ${seed}`, async (t) => {
    const real = await statesOf(tablesOn(openDatabase, t.testdir()), seed)
    t.ok(real.flat(3).length > 500, 'the replicas have marks')
    t.strictSame(await statesOf(ownStorage(), seed), real, 'a storage of your own')

    const simulated = (disk: Disk) => tablesOn(async () => new SimulatedDatabase(disk), 'disk')
    t.strictSame(await statesOf(simulated({ replicas: new Map() }), seed), real, 'the tables in memory')

    const disk: Disk = { replicas: new Map() }
    const mirror = () =>
      [...disk.replicas.keys()].toSorted().map((key) => {
        const { version, marks } = disk.replicas.get(key)!
        return [key, hex(version), marks]
      })
    t.strictSame(await statesOf(simulated(disk), seed, mirror), real, 'their mirror, which the checks read')
  })
