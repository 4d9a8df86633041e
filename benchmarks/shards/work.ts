import type { Load } from '../quorum/protocol.ts'

/** A load that our client and etcd's both run. */
export interface Work extends Load {
  /** Each call chooses one of so many at random. */
  readonly keys: number
  /** The chance of a key is inversely proportional to its rank. */
  readonly isSkewed?: boolean
  /** Each caller has a client of its own. */
  readonly hasOwnClients?: boolean
  /** Each of our calls has a signal, as each of etcd's has a context. */
  readonly hasSignals?: boolean
  /** A read gets so many rows of its key's list. */
  readonly rangeRows?: number
  /** Instead of a load, it writes each key once: a list of so many rows, or with 0 a single value. */
  readonly fillRows?: number
}

/** What the benchmark of events asks of our client and of etcd's. */
export interface EventWork extends Load {
  readonly keys: number
  readonly eventsInWrite?: number
  /** Only for etcd's client; see `peers/etcd/watch.go`. */
  readonly watch?: 'catchUp' | 'delay' | 'fill' | 'subscribe'
  /** The events of a backlog, or etcd's subscribers. */
  readonly count?: number
}

/** A receipt lasts this long, and a minute. */
export const timeoutMs = 5_000
