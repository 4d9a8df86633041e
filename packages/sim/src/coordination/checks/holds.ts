import type { Hold } from '@quorate/coordination'
import { check } from '../../checks/violation.ts'
import type { Host } from '../../cluster/application.ts'
import type { History } from './history.ts'

/** Work that runs in some process under a lock. */
export interface Held extends Hold {
  readonly host: Host
  readonly name: string
  /** The maximum number of holders, including itself. */
  readonly limit: number
}

/** The holders of each lock, as each process sees it through `signal.aborted`. */
export class HoldCheck {
  readonly #history: History
  readonly #held = new Map<string, Set<Held>>()
  /** The newest token under which work began, by name. */
  readonly #newest = new Map<string, number>()

  /** Work that acted during the current event. */
  #acted: Held[] = []

  constructor(history: History) {
    this.#history = history
  }

  /** The number of holders of `name` whose signal has not aborted. */
  count(name: string): number {
    return this.#believers(name).length
  }

  /** Whether any work is running, aborted or not. */
  isWorking(name: string, token: number): boolean {
    return [...(this.#held.get(name) ?? [])].some((held) => held.token === token)
  }

  /** Work begins. */
  begins(held: Held): void {
    const { name, limit, token } = held
    this.#held.getOrInsertComputed(name, () => new Set()).add(held)
    check(!held.signal.aborted, 'no work begins after its signal', () => `${name} with token ${token}`)
    this.acts(held)
    const newest = this.#newest.get(name) ?? -1
    check(
      limit > 1 || token > newest,
      'tokens grow from holder to holder',
      () => `${name} is held with token ${token}, after token ${newest}`,
    )
    this.#newest.set(name, Math.max(token, newest))
  }

  /** Work continues, with its signal not aborted. */
  acts(held: Held): void {
    this.#acted.push(held)
  }

  /** The session of `host` has ended. If the process is running, it must already know that. */
  over(host: Host): void {
    for (const name of this.#held.keys())
      for (const held of this.#believers(name))
        check(
          held.host !== host,
          'a session outlives the work that depends on it',
          () => `node ${host.node.id} believes that it has ${name} with token ${held.token}`,
        )
  }

  ends(held: Held): void {
    this.#held.get(held.name)?.delete(held)
  }

  /** No lock has more holders than its limit. */
  afterEvent(): void {
    const acted = this.#acted
    this.#acted = []
    for (const held of acted) this.#checkPlace(held)
    for (const [name, all] of this.#held) {
      if (all.size < 2) continue
      const believers = this.#believers(name)
      const most = Math.min(...believers.map(({ limit }) => limit))
      check(
        believers.length <= most,
        'a lock never exceeds its holder limit',
        () =>
          `${name} allows ${most} holders, but has ${believers.map(({ host, token }) => `node ${host.node.id} with token ${token}`).join(', ')}`,
      )
    }
  }

  #checkPlace({ name, token, host }: Held): void {
    const { image } = this.#history
    if (image === undefined) return
    check(
      [...image.tickets.by(['name', 'token']).prefix([name])].some((ticket) => ticket.token === token),
      'only a holder acts on a lock',
      () => `node ${host.node.id} acts on ${name} with token ${token}, which it lost`,
    )
  }

  /** A paused process does not count as a holder. */
  #believers(name: string): Held[] {
    const all = this.#held.get(name) ?? new Set()
    for (const held of all) if (!held.host.isCurrent) all.delete(held)
    return [...all].filter(({ host, signal }) => !host.node.isStopped && !signal.aborted)
  }
}
