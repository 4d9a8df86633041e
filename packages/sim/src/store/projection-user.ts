import { errorCode, sleep } from '@quorate/base'
import { projection, type RunningProjection, table, type Tx } from '@quorate/store'
import type { StoreNode } from '@quorate/store/internal'
import { z } from 'zod'
import { check, Violation } from '../checks/violation.ts'
import type { ApplicationOptions, Host } from '../cluster/application.ts'
import { type ErasureModel, rowOf } from './erasure-model.ts'
import { peopleParts } from './people.ts'
import { expectedErrors } from './stream-user.ts'

const retryMs = 200

type Options = ApplicationOptions & { readonly erasures: ErasureModel }
type Tables = ReturnType<typeof projectionOf>['tables']

/** A row for each event about people. @param onNotice - with it, the projection handles notices instead of being built again */
function projectionOf(storage: 'disk' | 'memory', onNotice: (() => void) | undefined) {
  const { confided, owed } = peopleParts
  const rows = table(1, { offset: z.int(), text: z.string() }, { key: 'offset', storage })
  const set = (tx: Tx<{ rows: typeof rows }>, event: Parameters<typeof rowOf>[0]): void =>
    tx.rows.set({ offset: event.offset, text: rowOf(event) })
  return projection(
    'people',
    { confided, owed },
    { rows },
    {
      confided: set,
      owed: set,
      ...(onNotice && {
        '.erased'(tx, { data }) {
          onNotice()
          for (const offset of data.removed) tx.rows.delete(offset)
          for (const event of data.masked) set(tx, event)
        },
      }),
    },
    { version: 1 },
  )
}

/** Runs a projection on one node, which must catch up with the store, and have the model's rows at each of its offsets. */
export class ProjectionUser {
  readonly #host: Host
  readonly #options: Options
  readonly #store: StoreNode<typeof peopleParts>
  #running: RunningProjection<Tables> | undefined
  #checked = 0

  constructor(host: Host, options: Options, store: StoreNode<typeof peopleParts>) {
    const { monitor } = options
    this.#host = host
    this.#options = options
    this.#store = store
    this.#run().catch((error: unknown) => {
      this.#running = undefined
      if (!host.isCurrent || expectedErrors.has(errorCode(error))) return
      const what = `the projection of node ${host.node.id}: ${errorCode(error)}: ${String(error)}`
      monitor.report(new Violation('every node has every event', what, { cause: error }))
    })
  }

  get missing(): string | undefined {
    const { offset = Infinity } = this.#running ?? {}
    return offset < this.#store.offset
      ? `the projection of node ${this.#host.node.id} is at ${offset}`
      : undefined
  }

  /** Looks at the image. */
  step(): void {
    const [{ monitor, erasures }, running, checked] = [this.#options, this.#running, this.#checked]
    if (running === undefined || running.offset === checked) return
    const [{ offset, image }, what] = [running, `the projection of node ${this.#host.node.id}`]
    this.#checked = offset
    monitor.reach.imagesChecked += 1
    monitor.check(() => {
      check(
        offset > checked,
        'a projection stays available',
        () => `${what} went from ${checked} to ${offset}`,
      )
      erasures.checkState(
        what,
        0,
        offset,
        Array.from(image.rows, ({ text }) => text),
      )
    })
  }

  async #run(): Promise<void> {
    const { random, monitor } = this.#options
    while (this.#store.historyStart !== 0) await sleep(this.#host.clock, retryMs)
    // Most processes of a node run the same one, and so find its checkpoint.
    const kind = random.chance(0.2) ? random.upTo(4) : this.#host.node.id % 4
    const onNotice = kind < 2 ? () => void (monitor.reach.noticesHandled += 1) : undefined
    const running = await this.#store.project(projectionOf(kind % 2 === 0 ? 'memory' : 'disk', onNotice))
    this.#running = running
    for (; ; await running.reached(this.#checked + 1)) this.step()
  }
}
