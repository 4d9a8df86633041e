import { sleep } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import { engineOf } from '@quorate/store/internal'
import { check } from '../checks/violation.ts'
import { ForkedArchive } from '../fork/forked-archive.ts'
import type { Side } from '../fork/side.ts'
import { Database } from './database.ts'
import { notesInMemory } from './notes.ts'
import { Process, type Site } from './process.ts'

/** The notes of the copy have ids above this. */
const firstId = 1_000_000

/** Copies the database at a random moment, and runs healthy processes on the copy, with the network and the bucket of the original. */
export class DatabaseCopy {
  readonly archive: ForkedArchive
  readonly #original: Site
  readonly #random: SeededRandom
  readonly #acknowledged = new Set<number>()

  constructor(seed: number, original: Site) {
    const { time, reach, violations } = original
    const random = (this.#random = seededRandom(seed + 0xc0b1))
    const report = violations.push.bind(violations)
    this.#original = original
    this.archive = new ForkedArchive({ time, random, reach, report, definition: notesInMemory })
    time.setTimer(random.between(2_000, 40_000), () => this.#take())
  }

  /** @throws Violation */
  async check(): Promise<void> {
    const rule = 'a command commits only in the log that its caller opened'
    const original = idsIn(this.archive.original)
    const copy = idsIn(this.archive.copy)
    const leaked = original.find((id) => id > firstId)
    check(leaked === undefined, rule, () => `the original has note ${leaked} of the copy`)
    const ownFrom = copy.findIndex((id) => id > firstId)
    const foreign = copy.find(
      (id, index) => id < firstId && (original[index] !== id || (ownFrom >= 0 && index > ownFrom)),
    )
    check(foreign === undefined, rule, () => `the copy has note ${foreign} of the original`)
    const lost = [...this.#acknowledged].find((id) => !copy.includes(id))
    check(lost === undefined, rule, () => `the copy lacks its note ${lost}`)
    await this.archive.check()
  }

  #take(): void {
    const { time, database: source } = this.#original
    const random = this.#random
    if (!this.archive.hasLineage) return void time.setTimer(1_000, () => this.#take())
    const database = new Database(time, random)
    database.copyFrom(source, { followsIt: random.chance(0.5) })
    this.archive.onCopied()
    const site: Site = {
      ...this.#original,
      random,
      database,
      acknowledged: this.#acknowledged,
      lastId: firstId,
      archiverOf: (clock, node) => this.archive.archiverOf(clock, node, this.archive.copy),
    }
    for (let id = 10 + random.upTo(2); id >= 10; id--)
      time.setTimer(random.pick([0, 0, 2_000]), () => {
        void this.#write(new Process({ id, disk: {}, link: 'healthy', isReachable: true }, site))
      })
  }

  async #write(process: Process): Promise<void> {
    const { clock } = process
    while (process.state === 'opening') await sleep(clock, 10)
    const pauseMs = this.#random.pick([500, 5_000])
    for (let count = 0; count < 15; count++) {
      await process.write()
      this.archive.onDiverged()
      await sleep(clock, this.#random.between(0, pauseMs))
    }
  }
}

/** The notes in the log of `side`, in order. */
function idsIn(side: Side): number[] {
  const engine = engineOf(notesInMemory)
  return [...side.changes()]
    .flatMap((records) => engine.everyRecord(records))
    .flatMap((record) => (record?.type === 'counted' ? [record.data.id] : []))
}
