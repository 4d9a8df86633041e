import { hash } from 'node:crypto'
import { type Random, randomId } from '@quorate/base'
import type { DiskState } from '../../disk-tables/disk-state.ts'
import type { TableDirectory } from '../../disk-tables/table-directory.ts'
import type { StoreError } from '../../errors.ts'
import type { EventIndex } from '../../event-index/event-index.ts'
import type { Indexer } from '../../event-index/indexer.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { Checkpoint, CheckpointsOptions, ProjectionStorage, Taken } from './checkpoints.ts'

/** Dependencies of {@link DiskCheckpoints}. */
export interface DiskCheckpointsOptions extends Omit<CheckpointsOptions, 'indexer'> {
  /** Without one, it has no checkpoints. */
  readonly indexer: Indexer | undefined
  readonly directory: TableDirectory
  readonly random: Random
  readonly onDamage: (error: StoreError) => void
}

/** The header of a projection's commit. */
export interface ProjectionHeader {
  /** Identifies one build of the projection. */
  readonly build: string
  readonly offset: number
}

/** Limits what a start replays if the events change little. */
const maxEventsBetween = 100_000

export const projectionOwnerPrefix = 'projection-'

/** The owner of the files of a projection. */
export function ownerOf(name: string): string {
  return projectionOwnerPrefix + hash('sha256', name).slice(0, 32)
}

/**
 * Keeps a projection that has disk tables. Its checkpoint is a commit of their files. The node's index stores only which build
 * belongs to it, and up to which offset, so the files are discarded whenever the index is.
 */
export class DiskCheckpoints implements ProjectionStorage {
  readonly #options: DiskCheckpointsOptions
  readonly #owner: string
  #disk: DiskState | undefined
  #build = ''

  constructor(options: DiskCheckpointsOptions) {
    this.#options = options
    this.#owner = ownerOf(options.name)
  }

  async load(index: EventIndex | undefined): Promise<Checkpoint | undefined> {
    const { directory, engine, name, code, onDamage } = this.#options
    const stored = await directory.stored<ProjectionHeader>(this.#owner, engine, onDamage)
    this.#disk = stored?.disk
    const known = index?.checkpoints.header(name)
    if (stored === undefined || known === undefined) return undefined
    const { disk, header } = stored
    if (known.fingerprint !== this.#fingerprintOf(header.build) || known.events !== code.events)
      return undefined
    if (known.offset < header.offset) return undefined
    const loader = engine.loader()
    for (const piece of disk.stack.pieces()) loader.add(piece)
    this.#build = header.build
    return { state: disk.attach(loader.finish(), header.tables), offset: header.offset }
  }

  reset(): State {
    const { directory, engine, random, onDamage } = this.#options
    void this.#disk?.discard()
    this.#disk = directory.create(this.#owner, engine, onDamage)
    this.#build = randomId(random)
    return engine.migrated(this.#disk.empty)
  }

  isDue(state: State, unsavedEvents: number): boolean {
    const disk = this.#disk!
    disk.stack.measure(disk.mapsIn(state.images))
    return disk.stack.isFull || unsavedEvents >= maxEventsBetween
  }

  get isFull(): boolean {
    return this.#disk!.stack.isFull
  }

  get isDamaged(): boolean {
    return this.#disk?.health.failure !== undefined
  }

  async save(take: () => Taken): Promise<number | undefined> {
    const [disk, build, { state, offset, isChecked }] = [this.#disk!, this.#build, take()]
    const header: ProjectionHeader = { build, offset }
    // The index reports its own failure, and the rows must leave the heap regardless.
    const isNoted = isChecked && (await this.#note(header).catch(() => false))
    if (disk !== this.#disk || this.isDamaged || !(isNoted || disk.stack.isFull)) return undefined
    const checkpoint = isNoted ? disk.checkpointOf(state, header) : undefined
    const isDurable = await disk.stack.commit(disk.mapsIn(state.images), checkpoint)
    return isDurable && isNoted && disk === this.#disk ? offset : undefined
  }

  async stopRetrying(): Promise<void> {
    await this.#disk?.stack.stopRetrying()
  }

  async close(): Promise<void> {
    await (this.#disk?.health.failure === undefined ? this.#disk?.stack.close() : this.#disk.discard())
  }

  async discard(): Promise<void> {
    await this.#disk?.discard()
  }

  /** Makes the index durable up to the offset, with the build that belongs to it. @returns false if there is none */
  async #note({ build, offset }: ProjectionHeader): Promise<boolean> {
    const { indexer, name, code } = this.#options
    const header = { ...code, fingerprint: this.#fingerprintOf(build), offset }
    const write = async (index: EventIndex | undefined): Promise<boolean> => {
      await index?.checkpoints.write(name, header, noPieces(), () => indexer!.flush(index))
      return index !== undefined
    }
    return indexer !== undefined && indexer.withCheckpoints(() => write(indexer.index))
  }

  /** No checkpoint on the heap has it. */
  #fingerprintOf(build: string): string {
    return hash('sha256', JSON.stringify([this.#options.code.fingerprint, build]))
  }
}

async function* noPieces(): AsyncGenerator<Uint8Array, void, undefined> {}
