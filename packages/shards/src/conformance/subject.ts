import assert from 'node:assert/strict'
import { crc32 } from 'node:zlib'
import { packValue, unpackValue } from '@quorate/store/internal'
import { keyOf, partitionOfKey } from '../format/keys.ts'
import type { ShardInstallation, ShardReplica, ShardSnapshot, ShardStorage } from '../storage.ts'

/** Tests by their names. */
export type Scenarios = Readonly<Record<string, (subject: Subject) => Promise<void>>>

/** The keys of two replicas. The first is a prefix of the second. */
export const [one, other] = [1, 10].map((partitionId) =>
  keyOf({ topicId: '-AbC_0123456789abcdefg', partitionId }),
) as [string, string]

/** What a value is after it has been sent, as the server passes and returns it. */
const sent = (value: unknown): unknown => unpackValue(packValue(value))

/** A version with every byte value, which a storage of text would change. */
export function versionOf(number: number, length = 300): Uint8Array {
  return Uint8Array.from({ length }, (_, index) => (index + number) % 256)
}

/** Stands for a version in comparisons, because `assert` takes minutes to show the difference of large ones. */
export function digestOf(version: Uint8Array | undefined): string | undefined {
  return version && `${version.length} bytes with the checksum ${crc32(version)}`
}

/** A storage under test, with the application's samples. */
export class Subject {
  readonly storage: ShardStorage
  readonly changes: readonly unknown[]
  readonly #queries: readonly unknown[]
  readonly #revision: number
  readonly #open = new Map<string, ShardReplica>()

  constructor(
    storage: ShardStorage,
    changes: readonly unknown[],
    queries: readonly unknown[],
    revision: number,
  ) {
    this.storage = storage
    this.changes = changes
    this.#queries = queries
    this.#revision = revision
  }

  /** Opens a replica, after closing it if it is open. */
  async open(key: string): Promise<ShardReplica> {
    await this.close(key)
    const replica = await this.storage.open(key, partitionOfKey(key)!)
    this.#open.set(key, replica)
    return replica
  }

  /** Closes one replica, or all. */
  async close(...keys: readonly string[]): Promise<void> {
    for (const key of keys.length > 0 ? keys : [...this.#open.keys()]) {
      const replica = this.#open.get(key)
      this.#open.delete(key)
      await replica?.close?.()
    }
  }

  async apply(replica: ShardReplica, changes: readonly unknown[], version: Uint8Array): Promise<unknown[]> {
    const results = await replica.apply(sent(changes) as unknown[], version.slice(), this.#revision)
    if (results === undefined) return changes.map(() => undefined)
    assert.equal(results.length, changes.length, 'apply must return one result for each change, or nothing')
    return results.map(sent)
  }

  /** The replica's version, and its results for the queries. */
  async state(replica: ShardReplica): Promise<{ version: string | undefined; answers: unknown[] }> {
    const answers: unknown[] = []
    for (const query of this.#queries) answers.push(sent(await replica.query(sent(query))))
    return { version: digestOf(copyOf(await replica.version())), answers }
  }

  /** Reads the first chunk of a snapshot, as the server does before any other call. `rest` reads the others. */
  async snapshot(replica: ShardReplica) {
    const { version, chunks } = await replica.snapshot(this.#revision)
    const iterator = copied(chunks)
    const first = await iterator.next()
    const rest = async (): Promise<Uint8Array[]> => {
      const all = first.done === true ? [] : [first.value]
      for await (const chunk of iterator) all.push(chunk)
      return all
    }
    return { version: copyOf(version), rest, abandon: () => iterator.return(undefined) }
  }

  async stage(replica: ShardReplica, version: Uint8Array, chunks: readonly Uint8Array[]) {
    const installation = await replica.install(version.slice(), this.#revision)
    await abortingOnError(installation, async () => {
      for (const chunk of chunks) await installation.write(chunk.slice())
    })
    return installation
  }

  async install(replica: ShardReplica, version: Uint8Array, chunks: readonly Uint8Array[]): Promise<void> {
    const installation = await this.stage(replica, version, chunks)
    await abortingOnError(installation, () => installation.commit())
  }
}

/** A replica with every change, and its snapshot. */
export async function filled(subject: Subject, key: string) {
  const replica = await subject.open(key)
  await subject.apply(replica, subject.changes, versionOf(1))
  return {
    replica,
    state: await subject.state(replica),
    chunks: await (await subject.snapshot(replica)).rest(),
  }
}

/** Like the server, the suite ends an installation before it closes the replica. */
async function abortingOnError(installation: ShardInstallation, step: () => unknown): Promise<void> {
  try {
    await step()
  } catch (error) {
    await installation.abort()
    throw error
  }
}

function copyOf(version: Uint8Array | undefined): Uint8Array | undefined {
  if (version === undefined || version === null) return undefined
  assert.ok(version instanceof Uint8Array, 'a version must be a Uint8Array')
  return new Uint8Array(version)
}

async function* copied(chunks: ShardSnapshot['chunks']): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    assert.ok(chunk instanceof Uint8Array, 'a chunk must be a Uint8Array')
    yield new Uint8Array(chunk)
  }
}
