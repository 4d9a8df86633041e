import type { Follower, Leadership, Ordering, Position } from '../protocol/ordering.ts'

/** A follower that keeps what it was given, as text. */
export class Recorder implements Follower {
  readonly batches: string[] = []
  readonly positions: Position[] = []
  leads: Leadership | undefined
  loads = 0
  madeSnapshots = 0
  #waits: { readonly isMet: () => boolean; readonly resolve: () => void }[] = []

  apply: Follower['apply'] = (batches) => {
    for (const { position, bytes } of batches) {
      this.batches.push(Buffer.from(bytes).toString())
      this.positions.push(position)
    }
    this.#look()
  }

  leadership: Follower['leadership'] = (leadership) => {
    this.leads = leadership
    this.#look()
  }

  snapshot(): AsyncIterable<Uint8Array> {
    // A backend may read the pieces after further batches.
    const bytes = Buffer.from(JSON.stringify(this.batches))
    return (async function* () {
      yield bytes
    })()
  }

  snapshotMade: Follower['snapshotMade'] = () => {
    this.madeSnapshots += 1
    this.#look()
  }

  load: Follower['load'] = async (contents) => {
    const pieces: Uint8Array[] = []
    for await (const piece of contents) pieces.push(piece)
    this.batches.splice(0, Infinity, ...(JSON.parse(Buffer.concat(pieces).toString()) as string[]))
    this.loads += 1
    this.#look()
  }

  /** Resolves when `isMet`, which is looked at whenever something was given. */
  until(isMet: () => boolean): Promise<void> {
    if (isMet()) return Promise.resolve()
    return new Promise((resolve) => this.#waits.push({ isMet, resolve }))
  }

  #look(): void {
    const waits = this.#waits
    this.#waits = waits.filter(({ isMet }) => !isMet())
    for (const { isMet, resolve } of waits) if (isMet()) resolve()
  }
}

/** Appends `texts`, retrying each one that another batch displaced, as a store would. */
export async function appendAll(
  ordering: Ordering,
  recorder: Recorder,
  texts: readonly string[],
): Promise<void> {
  for (const text of texts) {
    while (!recorder.batches.includes(text)) {
      await recorder.until(() => recorder.leads?.isOwn === true)
      const { length } = recorder.batches
      ordering.append(Buffer.from(text))
      await recorder.until(() => recorder.batches.length > length || recorder.leads?.isOwn === false)
    }
  }
}
