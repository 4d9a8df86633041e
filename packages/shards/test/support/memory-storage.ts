import { z } from 'zod'
import type { ShardReplica, ShardStorage } from '../../src/index.ts'

/** A shard is a list of marks, so that a lost, repeated or reordered change shows. */
export const change = z.string().min(1)
export const query = z.null()

export interface Stored {
  marks: string[]
  version?: Uint8Array | undefined
  /** The other rows of a replica of the built-in storage. */
  receipts?: unknown[]
}

/** A disk that outlives its server. A change appends a mark, and its result is the new length. */
export class MemoryStorage implements ShardStorage<string, number, null, string[]> {
  readonly replicas = new Map<string, Stored>()
  /** Snapshots and installations that have not ended. */
  openTransfers = 0
  commits = 0
  failsVersion = false
  readonly revisions = new Set<number>()
  /** Awaited before each call takes effect, and as `applied` after a change has. */
  hook: (call: string, key: string, changes?: readonly string[]) => unknown = () => undefined

  async list() {
    await this.hook('list', '')
    return [...this.replicas.keys()]
  }

  async remove(key: string) {
    await this.hook('remove', key)
    this.replicas.delete(key)
  }

  async open(key: string): Promise<ShardReplica<string, number, null, string[]>> {
    await this.hook('open', key)
    const stored = this.replicas.getOrInsertComputed(key, () => ({ marks: [] }))
    return {
      version: () => (this.failsVersion ? Promise.reject(new Error('EIO')) : stored.version),
      apply: async (changes, version, revision) => {
        await this.hook('apply', key, changes)
        this.revisions.add(revision)
        stored.version = version
        const results = changes.map((mark) => stored.marks.push(mark))
        await this.hook('applied', key, changes)
        return results
      },
      query: async () => {
        await this.hook('query', key)
        return stored.marks
      },
      snapshot: () => ({ version: stored.version, chunks: this.#chunks(key, [...stored.marks]) }),
      install: (version) => {
        const marks: string[] = []
        this.openTransfers += 1
        return {
          write: (chunk) => marks.push(Buffer.from(chunk).toString()),
          commit: async () => {
            await this.hook('commit', key)
            Object.assign(stored, { marks, version })
            this.commits += 1
            this.openTransfers -= 1
          },
          abort: () => (this.openTransfers -= 1),
        }
      },
    }
  }

  async *#chunks(key: string, marks: readonly string[]) {
    this.openTransfers += 1
    try {
      for (const mark of marks) {
        await this.hook('chunk', key)
        yield Buffer.from(mark)
      }
    } finally {
      this.openTransfers -= 1
    }
  }
}
