import type { CheckpointHeader, CheckpointStore } from '../contents.ts'
import { FrameFiles, type FrameFilesOptions, noFrames, type SavedFrames } from './frame-files.ts'

/** What a manifest records about the checkpoint of one projection. */
export interface SavedCheckpoint extends SavedFrames {
  readonly name: string
  readonly header: CheckpointHeader
}

const kind = 'checkpoint'
const flushBytes = 4_194_304

/** The checkpoints of projections, each in files of its own. */
export class CheckpointFiles implements CheckpointStore {
  saved: readonly SavedCheckpoint[]
  readonly #options: FrameFilesOptions

  constructor(saved: readonly SavedCheckpoint[], options: FrameFilesOptions) {
    this.saved = saved
    this.#options = options
  }

  names(): Promise<readonly string[]> {
    return Promise.resolve(this.saved.map(({ name }) => name))
  }

  header(name: string): CheckpointHeader | undefined {
    return this.#find(name)?.header
  }

  async *read(name: string): AsyncGenerator<Uint8Array, void, undefined> {
    for (const { payload } of new FrameFiles(kind, this.#find(name) ?? noFrames, this.#options).scan(0))
      yield payload
  }

  async write(
    name: string,
    { fingerprint, events, packed, offset }: CheckpointHeader,
    pieces: AsyncIterable<Uint8Array>,
    flush: () => Promise<void>,
  ): Promise<void> {
    const previous = this.#find(name)
    const frames = await this.#written(pieces)
    const header = { fingerprint, events, ...(packed !== undefined && { packed }), offset }
    this.saved = [...this.saved.filter((other) => other !== previous), { name, header, ...frames }]
    await flush()
    for (const segment of previous?.segments ?? []) await this.#options.files.remove(segment.name)
  }

  async #written(pieces: AsyncIterable<Uint8Array>): Promise<SavedFrames> {
    const frames = new FrameFiles(kind, noFrames, this.#options)
    try {
      for await (const piece of pieces) {
        const position = frames.end
        frames.begin().raw(piece)
        frames.finish(position)
        if (frames.bufferedBytes >= flushBytes) await frames.flush()
      }
      return await frames.flush()
    } catch (error) {
      for (const file of frames.names) await this.#options.files.remove(file)
      throw error
    }
  }

  #find(name: string): SavedCheckpoint | undefined {
    return this.saved.find((checkpoint) => checkpoint.name === name)
  }
}
