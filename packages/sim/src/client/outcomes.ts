import { errorCode } from '@quorate/base'
import type { Image } from '@quorate/store'
import type { Journal } from './definition.ts'
import type { ClientProcess } from './process.ts'
import type { Site } from './site.ts'

/** The errors of a command that the faults explain, and that the manual marks as not done. */
const notDone: ReadonlySet<string | undefined> = new Set([
  'STORE_CLOSED',
  'STORE_MOVED',
  'STORE_NO_LEADER',
  'STORE_NOT_AUTHORIZED',
])

/** A client repeats a warning at most this often. */
const warningIntervalMs = 60_000

/** Makes the calls of clients, and checks what they are told. */
export class Outcomes {
  /** The entries that every node has on its disk. Only a state that is still loading has fewer. */
  floor = 0
  readonly #site: Site
  /** By entry, the code with which its command has failed. */
  readonly #refused = new Map<number, string>()
  readonly #acknowledged = new Set<number>()
  /** By client, the last count that it has read, and the restores before that call. */
  readonly #seen = new WeakMap<ClientProcess, { readonly count: number; readonly restores: number }>()
  #restores = 0
  #lastId = 0

  constructor(site: Site) {
    this.#site = site
  }

  newId(): number {
    return ++this.#lastId
  }

  /** @returns the id of the entry, if the command has succeeded */
  async add(
    process: ClientProcess,
    input: { readonly user: string; readonly steps?: number; readonly revokes?: boolean },
  ): Promise<number | undefined> {
    const site = this.#site
    const id = this.newId()
    try {
      await process.client.execute.add({ id, ...input })
      site.trace(process.id, 'commit', `entry ${id}`)
      site.reach.commandsAnswered += 1
      this.#acknowledged.add(id)
      return id
    } catch (error) {
      const code = errorCode(process.checked(error))
      site.trace(process.id, 'fail', `entry ${id}: ${code}`)
      if (notDone.has(code)) this.#refused.set(id, code!)
      else if (code !== 'STORE_OUTCOME_UNKNOWN') site.fail(process.id, error)
      site.reach.commandsDenied += Number(code === 'STORE_NOT_AUTHORIZED')
      site.reach.commandsInDoubt += Number(code === 'STORE_OUTCOME_UNKNOWN')
      return undefined
    }
  }

  /** Counts the entries. A client makes one such call at a time. @returns whether it has succeeded */
  async read(process: ClientProcess): Promise<boolean> {
    const site = this.#site
    const { floor } = this
    const restores = this.#restores
    try {
      const count = await process.client.read.count({})
      this.checkWhole(process, count, floor)
      const last = this.#seen.get(process) ?? { count, restores }
      const hasWarned = site.time.nowMs - process.warnedMs <= warningIntervalMs
      site.expect(
        count >= last.count || last.restores < this.#restores || hasWarned,
        'a read goes back only with a warning',
        () => `client ${process.id} has read ${count} entries after ${last.count}`,
      )
      this.#seen.set(process, { count, restores })
      site.reach.readsChecked += 1
      return true
    } catch (error) {
      if (errorCode(process.checked(error)) !== (process.isClosed ? 'STORE_CLOSED' : 'STORE_UNREACHABLE'))
        site.fail(process.id, error)
      return false
    }
  }

  /** @param floor - as it was when the client asked */
  checkWhole(process: ClientProcess, count: number, floor: number): void {
    this.#site.expect(
      count >= floor,
      'no read comes from a partly loaded state',
      () => `client ${process.id} has read ${count} entries of at least ${floor}`,
    )
  }

  /** Compares what the clients were told with the image of the leader. */
  compare({ entries }: Image<Journal>): void {
    const site = this.#site
    const completionsOf = (id: number): number => entries.get(id)?.completions ?? 0
    for (const [id, code] of this.#refused)
      site.expect(
        completionsOf(id) === 0,
        'a command that is reported as not done has no effect',
        () => `entry ${id} exists after ${code}`,
      )
    for (const id of this.#acknowledged)
      site.expect(
        completionsOf(id) === 1,
        'what is acknowledged is committed',
        () => `entry ${id} was completed ${completionsOf(id)} times`,
      )
  }

  /** A restore loses the later writes. */
  onRestore(): void {
    this.#restores += 1
    this.#acknowledged.clear()
  }
}
