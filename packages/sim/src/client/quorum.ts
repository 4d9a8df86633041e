import type { NodeId } from '@quorate/raft'
import type { Store } from '@quorate/store'
import { check } from '../checks/violation.ts'
import type { Journal } from './definition.ts'
import type { Site } from './site.ts'
import { type Membership, Voter } from './voter.ts'

/** The voters of the store that the clients should use. */
export class Quorum {
  readonly #site: Site
  #voters: Voter[]

  constructor(site: Site, kind: Pick<Membership, 'hasHistory' | 'link' | 'open'> = {}) {
    const founders = site.voterIds
    this.#site = site
    this.#voters = founders.map((id) => new Voter(site, id, { ...kind, founders }))
  }

  get voters(): readonly Voter[] {
    return this.#voters
  }

  /** The leader of the latest term, once {@link heal} has returned. */
  get leader(): Voter & { readonly store: Store<Journal> } {
    const leader = this.#leader
    check(leader !== undefined, 'a leader with a quorum stays', () => 'a healed quorum has no leader')
    return leader as Voter & { readonly store: Store<Journal> }
  }

  /** Ends `voter` for good. @returns its successor, which has a new disk and has yet to start */
  replace(voter: Voter, membership: Membership = {}, id: NodeId = voter.id): Voter {
    const next = new Voter(this.#site, id, membership)
    if (id === voter.id) voter.kill()
    this.#voters = this.#voters.map((each) => (each === voter ? next : each))
    this.#site.voterIds = this.#voters.map((each) => each.id)
    return next
  }

  /** Ends all faults, and runs until every voter votes and follows one leader. @throws Violation */
  async heal(slowMs = 0): Promise<void> {
    const site = this.#site
    site.trace(0, 'fault', 'heal')
    site.network.heal()
    for (const voter of this.#voters) voter.start(slowMs)
    for (const limitMs = site.time.nowMs + 90_000; !this.#isHealthy; await site.run(200))
      check(site.time.nowMs < limitMs, 'a healed majority makes progress', () => 'the voters do not agree')
  }

  get #leader(): Voter | undefined {
    const termOf = ({ store }: Voter): number => store!.members.view().term
    return this.#voters
      .filter(({ id, store }) => store?.members.view().leaderId === id)
      .toSorted((one, other) => termOf(other) - termOf(one))[0]
  }

  get #isHealthy(): boolean {
    const led = this.#leader?.store!.members.view()
    return this.#voters.every(({ id, store }) => {
      const own = store?.members.view()
      if (own === undefined || led === undefined || own.term !== led.term || own.leaderId === undefined)
        return false
      return own.members.some(
        (each) => each.id === id && each.isVoter && each.directoryId === own.directoryId,
      )
    })
  }
}
