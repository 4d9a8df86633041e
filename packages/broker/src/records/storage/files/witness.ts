import { join } from 'node:path'
import type { Cancel, Clock } from '@quorate/base'
import { Serial } from '../../../serial.ts'
import type { CatalogPlace } from './catalog.ts'
import { type DiskFile, readFile } from './disk.ts'
import { ifMissing } from './disk-errors.ts'
import { encodeFrame, frameBody, unpack } from './frames.ts'
import { Entry } from './layout.ts'

const version = 1

/** What is known of a journal from outside it. */
export interface Testimony {
  /** The groups up to this sequence number were durable. Later ones may have been too. */
  readonly sequence: number
  /** A start has discarded changes that may have been acknowledged, and the broker has not recorded that yet. */
  readonly isInDoubt: boolean
}

/** Reads the witness of the journal that has `marker`. One that is missing or damaged knows nothing. */
export async function readWitness({ path, disk }: CatalogPlace, marker: Uint8Array): Promise<Testimony> {
  const bytes = await readFile(disk, join(path, Entry.witness))
  const body = bytes && frameBody(bytes, 0)
  const [found, of, sequence, isInDoubt] = (body ? unpack(body) : []) as [number, Uint8Array, number, boolean]
  const isValid = found === version && Buffer.compare(of, marker) === 0
  return isValid ? { sequence, isInDoubt } : { sequence: 0, isInDoubt: false }
}

type WitnessPlace = CatalogPlace & { readonly clock: Clock }

/**
 * Records how far the journal reaches, in a file of its own. A journal that has lost its end looks like a shorter one.
 *
 * No acknowledgement waits for it. It is written after a group, but at most every `witnessMs`, and synced at each tick. So it is that
 * much behind after the end of a process, and up to a tick after a power cut.
 */
export class Witness {
  readonly #place: WitnessPlace
  readonly #marker: Uint8Array
  readonly #onError: (error: unknown) => void
  readonly #writes = new Serial()
  #testimony: Testimony
  #synced: Testimony
  /** Set during the pause after a write. */
  #cancelPause: Cancel | undefined
  #isQueued = false
  #isClosed = false
  #file: DiskFile | undefined

  constructor(place: WitnessPlace, marker: Uint8Array, found: Testimony, onError: (error: unknown) => void) {
    this.#place = place
    this.#marker = marker
    this.#onError = onError
    this.#testimony = this.#synced = found
  }

  get isInDoubt(): boolean {
    return this.#testimony.isInDoubt
  }

  advance(sequence: number): void {
    this.#testimony = { sequence, isInDoubt: this.isInDoubt }
    if (this.#cancelPause === undefined) this.#writeAndPause()
  }

  setDoubt(isInDoubt: boolean): Promise<void> {
    this.#testimony = { ...this.#testimony, isInDoubt }
    return this.sync()
  }

  /** Never rejects. */
  async sync(): Promise<void> {
    const testimony = this.#testimony
    if (testimony === this.#synced || this.#isClosed) return
    this.#synced = testimony
    await this.#run(() => this.#write())
    // Outside the queue, so that a slow sync does not leave the file behind the journal.
    if (!this.#isClosed) await this.#file?.sync().catch(this.#onError)
  }

  close(): Promise<void> {
    this.#isClosed = true
    this.#cancelPause?.()
    return this.#run(async () => this.#file?.[Symbol.asyncDispose]())
  }

  #writeAndPause(): void {
    const { clock, tuning } = this.#place
    const { sequence } = this.#testimony
    this.#cancelPause = clock.setTimer(tuning.witnessMs, () => {
      this.#cancelPause = undefined
      if (this.#testimony.sequence !== sequence) this.#writeAndPause()
    })
    if (this.#isQueued) return
    this.#isQueued = true
    void this.#run(() => {
      this.#isQueued = false
      return this.#write()
    })
  }

  #run(task: () => Promise<void>): Promise<void> {
    return this.#writes.run(task).catch(this.#onError)
  }

  async #write(): Promise<void> {
    const { disk, path } = this.#place
    const { sequence, isInDoubt } = this.#testimony
    if (this.#file === undefined) {
      const name = join(path, Entry.witness)
      this.#file = (await disk.open(name, 'existing').catch(ifMissing)) ?? (await disk.open(name, 'empty'))
      await disk.syncDirectory(path)
    }
    await this.#file.write(0, [encodeFrame([version, this.#marker, sequence, isInDoubt])])
  }
}
