import { hash } from 'node:crypto'
import { text } from 'node:stream/consumers'
import type { Random } from '@quorate/base'
import { randomId } from '@quorate/base/internal'
import type { DiskState } from '../../disk-tables/disk-state.ts'
import type { Stored, TableDirectory } from '../../disk-tables/table-directory.ts'
import type { StoreError } from '../../errors.ts'
import type { EventIndex } from '../../event-index/event-index.ts'
import type { Indexer } from '../../event-index/indexer.ts'
import type { State } from '../../state-machine/image/state.ts'
import {
  type Checkpoint,
  type CheckpointName,
  type CheckpointsOptions,
  hasTypes,
  type ProjectionStorage,
  type Taken,
} from './checkpoints.ts'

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
  /** Random. */
  readonly id: string
  readonly offset: number
  /** The offset of the first notice whose deleted rows may still be in the files. */
  readonly residue?: number | undefined
}

/** Whether the files of a commit have nothing of the erasures up to offset `until`. */
export function isPurged({ offset, residue = Infinity }: ProjectionHeader, until: number): boolean {
  return offset >= until && residue > until
}

/** Limits what a start replays if the events change little. */
const maxEventsBetween = 100_000

export const projectionOwnerPrefix = 'projection-'

/** The owner of the files of a projection. */
export function ownerOf(name: string): string {
  return projectionOwnerPrefix + hash('sha256', name).slice(0, 32)
}

/**
 * Keeps a projection that has disk tables. Its checkpoint is a commit of their files. The node's index stores only the ids of the
 * commits that are valid with it, so the files are discarded whenever the index is.
 */
export class DiskCheckpoints implements ProjectionStorage {
  readonly #options: DiskCheckpointsOptions
  #disk: DiskState | undefined
  /** The checkpoint that was found at the start. */
  readonly #stored: Stored<ProjectionHeader>['header'] | undefined
  /** The id of the last durable one. */
  #savedId: string | undefined
  /** The tables from before a rebuild. They are kept while they hold the last durable checkpoint. */
  #replaced: DiskState | undefined
  /**
   * The `ProjectionHeader.residue` of the notices that a purge is removing. `#residue` is that of the later
   * notices.
   */
  #purging: number | undefined
  #residue: number | undefined

  private constructor(options: DiskCheckpointsOptions, stored: Stored<ProjectionHeader> | undefined) {
    this.#options = options
    this.#disk = stored?.disk
    this.#stored = stored?.header
  }

  /** Takes over the files of the projection. @throws STORE_DIRECTORY_INVALID */
  static async open(options: DiskCheckpointsOptions): Promise<DiskCheckpoints> {
    const { directory, engine, name, onDamage } = options
    await directory.open()
    return new DiskCheckpoints(options, await directory.stored(ownerOf(name), engine, onDamage))
  }

  async load(index: EventIndex | undefined): Promise<Checkpoint | undefined> {
    const { engine, name } = this.#options
    const disk = this.#disk
    const header = this.#stored
    const known = index?.checkpoints.header(name)
    const code = this.#code
    if (disk === undefined || header === undefined) return undefined
    if (known?.fingerprint !== code.fingerprint || known.events !== code.events) return undefined
    if (!engine.schema.types.packed.covers(known.packed)) return undefined
    const ids = await text(index!.checkpoints.read(name))
    if (!(JSON.parse(ids) as readonly unknown[]).includes(header.id)) return undefined
    const loader = engine.loader()
    for (const piece of disk.stack.pieces()) loader.add(piece)
    this.#savedId = header.id
    this.#residue = header.residue
    const state = disk.attach(loader.finish(), header.tables)
    return (await hasTypes(this.#options, known, state)) ? { state, offset: header.offset } : undefined
  }

  reset(): State {
    const { directory, engine, name, onDamage } = this.#options
    if (this.#savedId !== undefined && this.#replaced === undefined && !this.isDamaged)
      this.#replaced = this.#disk
    else void this.#disk?.discard()
    this.#disk = directory.create(ownerOf(name), engine, onDamage)
    this.#purging = this.#residue = undefined
    return engine.migrated(this.#disk.empty)
  }

  isDue(state: State, unsavedEvents: number): boolean {
    const disk = this.#disk!
    disk.stack.measure(disk.mapsIn(state.images))
    return disk.stack.isFull || disk.stack.isReclaimDue || unsavedEvents >= maxEventsBetween
  }

  get isFull(): boolean {
    return this.#disk!.stack.isFull
  }

  async attempted(): Promise<StoreError | undefined> {
    const { stack } = this.#disk!
    await stack.attempted
    return stack.writeFailure
  }

  get isDamaged(): boolean {
    return this.#disk?.health.failure !== undefined
  }

  async save(take: () => Taken, isForced: boolean = false): Promise<number | undefined> {
    const disk = this.#disk!
    const { state, offset, isChecked } = take()
    const header: ProjectionHeader = {
      id: randomId(this.#options.random),
      offset,
      residue: this.#purging ?? this.#residue,
    }
    // The index reports its own failure, and the rows must leave the heap regardless.
    const isNoted = isChecked && (await this.#note(header).catch(() => false))
    if (disk !== this.#disk || this.isDamaged || !(isNoted || isForced || disk.stack.isFull)) return undefined
    const checkpoint = isNoted ? disk.checkpointOf(state, header) : undefined
    const isDurable = await disk.stack.commit(disk.mapsIn(state.images), checkpoint)
    if (!isDurable || !isNoted || disk !== this.#disk) return undefined
    this.#savedId = header.id
    await this.#dropReplaced()
    return offset
  }

  noticed(offset: number): void {
    this.#residue ??= offset
  }

  async purge(until: number, take: () => Taken): Promise<void> {
    await this.#dropReplaced()
    if ((this.#purging ?? this.#residue ?? Infinity) > until) return
    this.#purging = this.#purging ?? this.#residue
    this.#residue = undefined
    const { stack } = this.#disk!
    await this.save(take, true)
    if (stack.writeFailure !== undefined) throw stack.writeFailure
    await stack.compact()
    this.#purging = undefined
    await this.save(take)
  }

  async stopRetrying(): Promise<void> {
    await this.#disk?.stack.stopRetrying()
  }

  async close(): Promise<void> {
    await this.#replaced?.stack.close()
    await (this.#disk?.health.failure === undefined ? this.#disk?.stack.close() : this.#disk.discard())
  }

  async discard(): Promise<void> {
    await Promise.all([this.#dropReplaced(), this.#disk?.discard()])
  }

  async #dropReplaced(): Promise<void> {
    const replaced = this.#replaced
    this.#replaced = undefined
    await replaced?.discard()
  }

  /** Makes the index durable up to the offset, with the ids of the last commit and the next. @returns false if there is none */
  async #note({ id, offset }: ProjectionHeader): Promise<boolean> {
    const { indexer, name } = this.#options
    const ids = Buffer.from(JSON.stringify([this.#savedId, id]))
    async function* pieces(): AsyncGenerator<Uint8Array, void, undefined> {
      yield ids
    }
    const write = async (index: EventIndex | undefined): Promise<boolean> => {
      await index?.checkpoints.write(name, { ...this.#code, offset }, pieces(), () => indexer!.flush(index))
      return index !== undefined
    }
    return indexer !== undefined && indexer.withCheckpoints(() => write(indexer.index))
  }

  /** No checkpoint on the heap has this name. */
  get #code(): CheckpointName {
    const { code } = this.#options
    return { ...code, fingerprint: hash('sha256', `disk ${code.fingerprint}`) }
  }
}
