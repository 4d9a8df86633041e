import type { Replica } from '../replicas/replica.ts'
import type { Stalls } from './fetch-progress.ts'
import { PeerClients, type PeerClientsOptions } from './peer-clients.ts'
import { type FetcherContext, ReplicaFetcher } from './replica-fetcher.ts'

/** What the fetchers of one broker work with. */
export type ReplicaFetchersOptions = Omit<FetcherContext, 'clientOf'> & PeerClientsOptions

/** The follower's side of replication: one fetcher and one connection for each leader. */
export class ReplicaFetchers {
  readonly #options: ReplicaFetchersOptions
  readonly #fetchers = new Map<number, ReplicaFetcher>()
  readonly #leaders = new Map<Replica, number>()
  readonly #clients: PeerClients

  constructor(options: ReplicaFetchersOptions) {
    this.#options = options
    this.#clients = new PeerClients(options)
  }

  get stalls(): Stalls {
    const all = Array.from(this.#fetchers.values(), ({ stalls }) => stalls)
    return {
      count: all.reduce((sum, { count }) => sum + count, 0),
      reason: all.find(({ count }) => count > 0)?.reason,
    }
  }

  /** Why a replica does not advance, if it is a stalled follower. */
  stallReasonOf(replica: Replica): string | undefined {
    return this.#fetchers.get(this.#leaders.get(replica) ?? -1)?.stallReasonOf(replica)
  }

  /** Starts or stops fetching for a replica, as its role demands. */
  replicaChanged(replica: Replica): void {
    const [before, after] = [this.#leaders.get(replica), replica.following?.leader]
    if (before === after) return
    if (before !== undefined) this.#remove(replica, before)
    if (after === undefined) return
    const fetcher =
      this.#fetchers.get(after) ??
      new ReplicaFetcher(after, { ...this.#options, clientOf: (leaderId) => this.#clients.of(leaderId) })
    this.#fetchers.set(after, fetcher)
    this.#leaders.set(replica, after)
    fetcher.add(replica)
  }

  /** Tells the leader how far a follower has compacted, if markers wait for that. */
  compacted(replica: Replica): void {
    if (replica.log.producers.transactions.markerEndOffset === 0) return
    this.#fetchers.get(this.#leaders.get(replica) ?? -1)?.resend(replica)
  }

  /** Call it after every replica has resigned. */
  close(): Promise<void> {
    return this.#clients.close()
  }

  #remove(replica: Replica, leaderId: number): void {
    const fetcher = this.#fetchers.get(leaderId)!
    this.#leaders.delete(replica)
    fetcher.remove(replica)
    if (!fetcher.isEmpty) return
    fetcher.close()
    this.#fetchers.delete(leaderId)
    this.#clients.disconnect(leaderId)
  }
}
