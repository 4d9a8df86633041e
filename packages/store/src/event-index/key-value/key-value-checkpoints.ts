import type { CheckpointHeader, CheckpointStore } from '../contents.ts'
import type { CheckedStorage } from './checked-storage.ts'

/** Names the pieces of the latest checkpoint. */
interface Pointer extends CheckpointHeader {
  /** Checkpoints alternate between two sets of keys, so that an interrupted one leaves the previous one whole. */
  readonly slot: number
  readonly pieces: number
}

const flushBytes = 4_194_304
const pointerPrefix = 'p '

const keyOf = (name: string, slot: number, number: number): string => `p${slot}.${number} ${name}`

/** The checkpoints of projections in the index of release 0.4. */
export class KeyValueCheckpoints implements CheckpointStore {
  readonly #storage: CheckedStorage

  constructor(storage: CheckedStorage) {
    this.#storage = storage
  }

  async names(): Promise<readonly string[]> {
    return (await this.#storage.keys(pointerPrefix)).map((key) => key.slice(pointerPrefix.length))
  }

  header(name: string): Pointer | undefined {
    const bytes = this.#storage.get(pointerPrefix + name)
    return bytes && (JSON.parse(Buffer.from(bytes).toString()) as Pointer)
  }

  async *read(name: string): AsyncGenerator<Uint8Array, void, undefined> {
    const { slot = 0, pieces = 0 } = this.header(name) ?? {}
    for (let number = 0; number < pieces; number++)
      yield* await this.#storage.requireAll([keyOf(name, slot, number)])
  }

  async write(
    name: string,
    header: CheckpointHeader,
    pieces: AsyncIterable<Uint8Array>,
    flush: () => Promise<void>,
  ): Promise<void> {
    const slot = 1 - (this.header(name)?.slot ?? 0)
    let count = 0
    for await (const piece of pieces) {
      this.#storage.put(keyOf(name, slot, count++), piece)
      if (this.#storage.bufferedBytes >= flushBytes) await flush()
    }
    const pointer: Pointer = { ...header, slot, pieces: count }
    this.#storage.put(pointerPrefix + name, Buffer.from(JSON.stringify(pointer)))
    await flush()
  }
}
