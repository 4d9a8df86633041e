import type { HardState, Offset } from '@quorate/base'
import type { Operation } from '../database.ts'
import type { EncodeTarget } from '../format/batch-codec.ts'
import { encodeHardState } from '../format/hard-state-codec.ts'
import { slot } from '../format/keys.ts'
import { failedError, isRefusal } from '../refusals.ts'
import type { LogState } from '../storage/log-state.ts'
import type { StoredLog } from '../volume/stored-log.ts'
import type { Volume } from '../volume/volume.ts'
import { appendChunks } from './append-batches.ts'
import type { WriteOutput } from './append-batches.ts'
import { planChunks } from './chunk-plan.ts'
import type { PlannedChunk } from './chunk-plan.ts'
import type { EncodeBuffers } from './encode-buffers.ts'
import type { Entry, Part, WriteTarget } from './entry.ts'
import type { BufferedBatches } from './payload-buffer.ts'
import { isStructural } from './request.ts'
import { restructure } from './restructure.ts'
import { Suffix } from './suffix.ts'

/** One log's share of a write. */
interface Draft {
  readonly log: WriteTarget
  /** Before the appended batches while the write is planned, and with them once it is encoded. */
  state: LogState
  readonly suffix: Suffix
  /** The log's last entry of `Log.segments`, with the chunks that are planned so far. */
  active: LogState['active']
  /** What must be stored besides the chunks. */
  record: 'entry' | 'deletion' | undefined
  readonly truncateTo: Offset | undefined
}

/** Consecutive batches of one log in the order of the calls. A chunk has consecutive positions, so it never spans two runs. */
interface Run {
  readonly draft: Draft
  /** Its batches among the headers of the draft's suffix. */
  readonly from: number
  to: number
  readonly contents: BufferedBatches[]
  chunks: readonly PlannedChunk[]
}

const noChunks: readonly PlannedChunk[] = []

/** Turns the entries of one group commit into one atomic write. An invalid entry is rejected alone. */
export class WritePlan {
  /** The entries that were not rejected. */
  readonly accepted: Entry[] = []
  readonly operations: Operation[] = []
  /** The votes that changed, by the name of the log; `undefined` where the log was deleted. */
  votes: Map<string, HardState | undefined> | undefined
  /** The position of the volume's last batch after this write. */
  position = 0
  /** Some stored data is no longer needed after this write. */
  leavesGarbage = false
  readonly #volume: Volume
  readonly #buffers: EncodeBuffers
  readonly #timestampMs: number
  readonly #drafts = new Map<StoredLog, Draft>()
  readonly #runs: Run[] = []
  #encoded: EncodeTarget | undefined

  /** Batches without a time get `timestampMs`. */
  constructor(volume: Volume, buffers: EncodeBuffers, timestampMs: number) {
    this.#volume = volume
    this.#buffers = buffers
    this.#timestampMs = timestampMs
  }

  /** The logs that the write changes. */
  get logs(): Iterable<StoredLog> {
    return this.#drafts.keys()
  }

  /** Plans and encodes `entries`, in which a structural request is the first of its log. Waits only for such requests. */
  build(entries: readonly Entry[]): Promise<void> | undefined {
    if (entries.some(({ request }) => isStructural(request))) return this.#buildStructural(entries)
    this.#append(entries)
    return undefined
  }

  /** The write is durable: every log shows its new state. */
  commit(): void {
    if (this.#encoded !== undefined) this.#buffers.give(this.#encoded)
    for (const { log, state, record, truncateTo } of this.#drafts.values()) {
      const { stored } = log
      const before = stored.state
      stored.state = state
      if (record !== undefined) stored.revision += 1
      if (truncateTo !== undefined) stored.truncatingTo = Infinity
      for (const observer of stored.observers) observer.written(before, truncateTo)
    }
  }

  async #buildStructural(entries: readonly Entry[]): Promise<void> {
    const rejected = new Set<Entry>()
    for (const entry of entries) {
      if (!isStructural(entry.request) || entry.log.failure !== undefined) continue
      try {
        await this.#restructure(entry)
      } catch (error) {
        // A log that cannot be read where it must change has failed. The other logs continue.
        if (!isRefusal(error)) entry.log.failed(failedError(error))
        entry.reject(entry.log.failure ?? error)
        rejected.add(entry)
      }
    }
    this.#append(entries.filter((entry) => !rejected.has(entry)))
  }

  async #restructure(entry: Entry): Promise<void> {
    const { log, request } = entry
    if (request.kind === 'create' || request.kind === 'delete') {
      if (request.kind === 'create') this.#volume.add(log.stored)
      this.#draftOf(log).record = request.kind === 'create' ? 'entry' : 'deletion'
      return
    }
    const { state, truncateTo } = await restructure(this.#volume, this.operations, entry)
    if (state === log.stored.planned) return
    if (truncateTo !== undefined) log.stored.truncatingTo = truncateTo
    if (request.kind === 'replace') entry.contents = undefined
    this.leavesGarbage = true
    this.#newDraft(log, state, truncateTo).record = 'entry'
  }

  #append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      try {
        if (entry.others !== undefined) for (const part of [entry, ...entry.others]) this.#check(part)
        this.#add(entry)
        if (entry.others !== undefined) for (const part of entry.others) this.#add(part)
        this.accepted.push(entry)
      } catch (error) {
        if (!isRefusal(error)) throw error
        entry.reject(error)
      }
    }
    this.#encode()
  }

  #check({ log, request }: Part): void {
    if (log.failure !== undefined) throw log.failure
    this.#draftOf(log).suffix.check(request)
  }

  #add(part: Part): void {
    const { log, request, contents: added } = part
    if (log.failure !== undefined) throw log.failure
    const draft = this.#draftOf(log)
    const from = draft.suffix.headers.length
    part.result = draft.suffix.add(request)
    if (added === undefined) return
    if (this.#runs.at(-1)?.draft !== draft)
      this.#runs.push({ draft, from, to: from, contents: [], chunks: noChunks })
    const run = this.#runs.at(-1)!
    const { contents } = run
    run.to = draft.suffix.headers.length
    // Neighbouring payloads are copied together.
    const last = contents.at(-1)
    if (last?.bytes === added.bytes && last.end === added.start) last.end = added.end
    else contents.push(added)
  }

  #encode(): void {
    let bytes = 0
    for (const run of this.#runs) {
      const { draft, from, to } = run
      const { headers } = draft.suffix
      run.chunks = planChunks(
        to - from === headers.length ? headers : headers.slice(from, to),
        draft.active,
        draft.log.limits,
      )
      draft.active = run.chunks.at(-1)?.segment ?? draft.active
      for (const chunk of run.chunks) bytes += chunk.bytes
    }
    const target = (this.#encoded = this.#buffers.take(bytes))
    const output = { volume: this.#volume, operations: this.operations, target, position: 0 }
    for (const { draft, chunks, contents } of this.#runs) {
      const { stored } = draft.log
      draft.state = appendChunks(output, draft.state, { log: stored.id, chunks, contents }, draft.state.tail)
      if (chunks.length > 0) this.#volume.changed.add(stored)
    }
    for (const draft of this.#drafts.values())
      if (draft.record === 'deletion') this.#delete(draft.log.stored)
      else this.#encodeLog(output, draft.log.stored, draft)
    this.position = this.#volume.sequence - 1
  }

  /** Stores what has changed besides the chunks. An entry must follow the chunks that it includes. */
  #encodeLog(output: WriteOutput, stored: StoredLog, draft: Draft): void {
    const { volume, operations } = output
    const before = stored.planned.tail
    const { tail } = draft.suffix
    const { hardState, checkpoint } = tail
    const count = operations.length
    stored.planned = draft.state = { ...draft.state, tail }
    if (draft.record === 'entry') operations.push(volume.putEntry(stored))
    if (hardState !== undefined && hardState !== before.hardState) {
      operations.push(volume.put(stored.id, slot.hardState, encodeHardState(hardState)))
      if (isNewVote(hardState, before.hardState)) (this.votes ??= new Map()).set(stored.name, hardState)
    }
    if (checkpoint !== undefined && checkpoint !== before.checkpoint) {
      operations.push(volume.put(stored.id, slot.checkpoint, checkpoint))
      stored.checkpointHome = volume.segment
    }
    if (operations.length > count) volume.changed.add(stored)
  }

  #delete(stored: StoredLog): void {
    const volume = this.#volume
    volume.logs.delete(stored.name)
    volume.changed.delete(stored)
    stored.revision += 1
    this.operations.push(volume.put(stored.id, slot.entry, new Uint8Array()))
    this.leavesGarbage = true
    if (stored.planned.tail.hardState !== undefined) (this.votes ??= new Map()).set(stored.name, undefined)
  }

  #draftOf(log: WriteTarget): Draft {
    return this.#drafts.get(log.stored) ?? this.#newDraft(log, log.stored.planned, undefined)
  }

  #newDraft(log: WriteTarget, state: LogState, truncateTo: Offset | undefined): Draft {
    const suffix = new Suffix(state.tail, this.#timestampMs)
    const draft: Draft = { log, state, suffix, active: state.active, record: undefined, truncateTo }
    this.#drafts.set(log.stored, draft)
    return draft
  }
}

function isNewVote({ epoch, vote }: HardState, before: HardState | undefined): boolean {
  if (vote === undefined) return false
  return (
    epoch !== before?.epoch || vote.id !== before.vote?.id || vote.directoryId !== before.vote.directoryId
  )
}
