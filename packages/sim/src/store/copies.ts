import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { errorCode, type Offset, silentLogger } from '@quorate/base'
import { restoreStore, verifyBackup } from '@quorate/store'
import { backupOf, nodeOf, type StoreNode } from '@quorate/store/internal'
import { Violation } from '../checks/violation.ts'
import type { ApplicationOptions } from '../cluster/application.ts'
import { type ErasureModel, rowOf } from './erasure-model.ts'
import { everyRecord } from './ledger.ts'
import type { peopleParts } from './people.ts'

type Store = StoreNode<typeof peopleParts>
type Event = Parameters<typeof rowOf>[0]

interface Backup {
  readonly what: string
  readonly pieces: readonly Uint8Array[]
}

const types = ['confided', 'owed'] as const
/** A restore opens a real store, which takes as long as many simulated seconds. */
const maxRestores = 4

/** Takes backups and exports while erasures go on, and compares them with the model. */
export class Copies {
  readonly #options: ApplicationOptions
  readonly #model: ErasureModel
  /** The latest of those during which an erasure was applied. */
  #backups: Backup[] = []

  constructor(options: ApplicationOptions, model: ErasureModel) {
    this.#options = options
    this.#model = model
  }

  /** Takes a backup or an export. @throws what they throw */
  async take(node: string, store: Store): Promise<void> {
    const [{ random, monitor }, { historyStart: after, offset: began }] = [this.#options, store]
    if (after === undefined) return
    const offset = await (random.chance(0.5)
      ? this.#backUp(`a backup of ${node}`, store)
      : this.#export(`an export of ${node}`, store, after))
    monitor.reach.copiesExtended += Number(offset > began)
  }

  /** Asks for the backup of a node that has just started on an empty disk. */
  checkEmpty(node: string, store: Store): void {
    const { monitor } = this.#options
    const report = (what: string): void =>
      monitor.report(new Violation('an empty node gives no backup', `${node} ${what}`))
    backupOf(store)
      .next()
      .then(
        () => report('has given one'),
        (error: unknown) => errorCode(error) === 'STORE_NODE_EMPTY' || report(`has failed: ${String(error)}`),
      )
  }

  /** Restores backups on the real disk. @throws Violation */
  async restore(): Promise<void> {
    for (const { what, pieces } of this.#backups) {
      const root = await mkdtemp(join(tmpdir(), 'quorate-sim-'))
      try {
        await writeFile(`${root}/backup`, pieces)
        const { offset } = await verifyBackup(`${root}/backup`)
        const to = { path: `${root}/store`, logger: silentLogger }
        await using restored = await restoreStore(everyRecord, `${root}/backup`, to)
        const after = restored.historyStart!
        this.#model.checkState(
          what,
          after,
          offset,
          await personalRowsOf(nodeOf(restored, 'the simulator') as never, after),
        )
        this.#options.monitor.reach.backupsRestored += 1
      } finally {
        await rm(root, { recursive: true })
      }
    }
  }

  /** `backupStore` without its destination, whose pace is that of the real event loop. */
  async #backUp(what: string, store: Store): Promise<Offset> {
    const [backup, pieces, { offset: began }] = [
      backupOf(store, store.parts.scratchPlace),
      [] as Uint8Array[],
      store,
    ]
    let next = await backup.next()
    for (; next.done !== true; next = await backup.next()) pieces.push(next.value)
    if (store.eventHistory.reader.lastErasure() > began)
      this.#backups = [...this.#backups, { what, pieces }].slice(-maxRestores)
    return next.value.offset
  }

  /** The same for `exportEvents`. */
  async #export(what: string, store: Store, after: Offset): Promise<Offset> {
    const { monitor } = this.#options
    let offset = 0
    const current = (least: number): { offset: Offset } => ({
      offset: (offset = Math.max(least, store.offset)),
    })
    const rows = await rowsOf(store.eventHistory.reader.eventsAtOnce({ types, after }, current))
    monitor.check(() => this.#model.checkState(what, after, offset, rows))
    monitor.reach.exportsChecked += 1
    return offset
  }
}

/** The events about people, as the model describes them. */
export function personalRowsOf(store: Store, after: Offset): Promise<string[]> {
  return rowsOf(store.events({ types, after }))
}

async function rowsOf(events: AsyncIterable<unknown>): Promise<string[]> {
  const rows: string[] = []
  for await (const event of events) rows.push(rowOf(event as Event))
  return rows
}
