import { errorCode, sleep } from '@quorate/base'
import type { Outcomes } from './outcomes.ts'
import type { ClientProcess } from './process.ts'
import type { Site } from './site.ts'

/** A program that writes, reads and follows the entries until its client is closed. */
export class User {
  readonly process: ClientProcess
  /** When the newest successful command and read were called. */
  readonly #succeededMs = { command: -1, read: -1 }
  readonly #site: Site
  readonly #outcomes: Outcomes
  /** The entries that `changes` has delivered. */
  readonly #followed = new Set<number>()

  constructor(site: Site, outcomes: Outcomes, process: ClientProcess) {
    this.process = process
    this.#site = site
    this.#outcomes = outcomes
    this.#repeat('command', 600, () => this.#write())
    this.#repeat('read', 300, () => outcomes.read(process))
    this.#follow().catch((error: unknown) => site.fail(process.id, error))
  }

  /** What has not worked since `sinceMs`, when `entry` was written; undefined if everything has. */
  missing(sinceMs: number, entry: number): string | undefined {
    const [call] = Object.entries(this.#succeededMs).find(([, atMs]) => atMs < sinceMs) ?? []
    if (call !== undefined) return `no ${call} of client ${this.process.id} succeeds`
    return this.#followed.has(entry) ? undefined : `the changes of client ${this.process.id} do not advance`
  }

  #repeat(name: 'command' | 'read', maxPauseMs: number, call: () => Promise<boolean>): void {
    const { time, random } = this.#site
    const loop = async (): Promise<void> => {
      while (!this.process.isClosed) {
        const calledMs = time.nowMs
        if (await call()) this.#succeededMs[name] = calledMs
        await sleep(this.process.ports.clock, random.between(0, maxPauseMs))
      }
    }
    loop().catch((error: unknown) => this.#site.fail(this.process.id, error))
  }

  /** Some commands end the right of their user, and some have a forbidden one beside them. */
  async #write(): Promise<boolean> {
    const { process } = this
    const { random } = this.#site
    const user = `user ${process.id}`
    const revokes = random.chance(0.25)
    const calls = [this.#outcomes.add(process, { user, revokes, steps: random.pick([1, 1, 1, 3]) })]
    if (random.chance(0.2)) calls.push(this.#outcomes.add(process, { user: 'nobody' }))
    const [id] = await Promise.all(calls)
    // The next command shows whether this one has failed.
    if (revokes || id === undefined)
      await process.client.execute.grant({ user }).catch((error: unknown) => process.checked(error))
    return id !== undefined
  }

  /** Like a member of a fleet, it often gives up an iteration and begins another. */
  async #follow(): Promise<void> {
    const { process } = this
    const { random, reach } = this.#site
    const { clock } = process.ports
    while (!process.isClosed) {
      const stop = new AbortController()
      const { floor } = this.#outcomes
      clock.setTimer(random.pick([2_000, 5_000, 30_000]), () => stop.abort())
      try {
        for await (const { reset, rows } of process.client.changes({
          tables: ['entries'],
          signal: stop.signal,
        })) {
          if (reset) this.#followed.clear()
          for (const { key } of rows.entries) this.#followed.add(key)
          this.#outcomes.checkWhole(process, this.#followed.size, floor)
          reach.deltasChecked += Number(!reset)
        }
      } catch (error) {
        if (errorCode(process.checked(error)) !== (process.isClosed ? 'STORE_CLOSED' : 'STORE_MOVED'))
          throw error
        await sleep(clock, 500)
      }
    }
  }
}
