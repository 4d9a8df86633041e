import type { Heard } from '../../../state/heartbeats.ts'
import type { Reported } from '../copy-reports.ts'
import { type BrokerRole, rolesOf } from '../planner/input.ts'
import { Durations } from './durations.ts'
import { type BalancerOptions, overdueMs } from './options.ts'

export type Listening = Reported & { readonly heartbeats: ReadonlyMap<number, Heard> }

/** A silence is logged this often within the delay, so a failover prolongs the delay by at most such a part. */
const recordsInDelay = 10

/** Decides which brokers are lost. */
export class Absences {
  /** Why absent brokers keep the balancer from working, if that has lasted too long. */
  stall: string | undefined
  readonly #options: BalancerOptions
  readonly #unheard = new Durations<number>()
  readonly #away = new Durations<number>()
  #lostInOutage: readonly number[] = []
  #graceStartMs = -Infinity

  constructor(options: BalancerOptions) {
    this.#options = options
  }

  /** @param held - the number of replicas on each broker that has any */
  roles(tx: Listening, up: number, held: ReadonlyMap<number, number>): BrokerRole[] {
    const fenced = Array.from(tx.brokers).flatMap((broker) => (broker.fenced ? [broker.brokerId] : []))
    const lost = this.#lostAmong(tx, fenced, up)
    // A lost broker that has been replaced is no sign of an outage, and nothing waits for it.
    const missed = lost.filter((id) => held.has(id))
    const silent = fenced.length - (lost.length - missed.length)
    const counted = tx.brokers.size - (lost.length - missed.length)
    // So many at once suggest an outage, and the others may lack the room for their replicas.
    const isOutage = silent * 3 > counted
    // Brokers return from an outage one by one, and the last third must not be replaced meanwhile.
    if (this.#lostInOutage.some((id) => tx.brokers.has(id) && !lost.includes(id)))
      this.#startGrace(tx, fenced, up)
    this.#lostInOutage = isOutage ? missed : []
    const isInGrace = up < this.#graceStartMs + this.#options.replaceAfterMs
    const roles = rolesOf(tx, isInGrace ? [] : lost).map((broker) =>
      isOutage && broker.isLeaving ? kept(broker) : broker,
    )
    const away = roles.flatMap(({ role, brokerId }) =>
      role === 'away' && !lost.includes(brokerId) ? [brokerId] : [],
    )
    this.#away.update(away, up)
    const late = away.find((id) => this.#away.of(id) >= this.#options.replaceAfterMs + overdueMs)
    if (isOutage && missed.length > 0)
      this.stall = `${silent} of ${counted} brokers are silent, which is over a third, so only unregistered ones are replaced; start or unregister broker ${missed.slice(0, 10).join(', ')}`
    else if (late === undefined) this.stall = undefined
    else
      this.stall = `broker ${late} sends heartbeats but does not serve, so replicas are not evened; restart it or drain it`
    return roles
  }

  /** The logged silences start again too. Otherwise the next active controller would replace these brokers at once. */
  #startGrace(tx: Listening, fenced: readonly number[], up: number): void {
    const { sessionTimeoutMs } = this.#options
    this.#graceStartMs = up
    for (const brokerId of fenced)
      if ((tx.silences.get(brokerId)?.silentMs ?? 0) > sessionTimeoutMs)
        tx.silences.set({ brokerId, silentMs: Math.floor(sessionTimeoutMs) })
  }

  #lostAmong(tx: Listening, fenced: readonly number[], up: number): number[] {
    const { replaceAfterMs, sessionTimeoutMs } = this.#options
    // A registration has no heartbeat time until its first heartbeat.
    const heardMs = (id: number): number => tx.heartbeats.get(id)?.atMs ?? -Infinity
    this.#unheard.update(
      fenced.filter((id) => heardMs(id) === -Infinity),
      up,
    )
    const lost: number[] = []
    for (const brokerId of fenced) {
      const silentMs = heardMs(brokerId) === -Infinity ? this.#unheard.of(brokerId) : up - heardMs(brokerId)
      const notedMs = tx.silences.get(brokerId)?.silentMs ?? sessionTimeoutMs
      const countedMs = Math.min(silentMs, up - this.#graceStartMs)
      if (notedMs < replaceAfterMs && countedMs >= notedMs + replaceAfterMs / recordsInDelay)
        tx.silences.set({ brokerId, silentMs: Math.floor(countedMs) })
      // A broker that has returned during a failover needs time to reach the new controller.
      if (silentMs >= replaceAfterMs && up >= sessionTimeoutMs) lost.push(brokerId)
    }
    return lost
  }
}

function kept(broker: BrokerRole): BrokerRole {
  return { ...broker, role: broker.role === 'bare' ? 'bare' : 'away', isLeaving: false }
}
