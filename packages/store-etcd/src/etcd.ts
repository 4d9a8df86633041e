import {
  checkedOptions,
  fields,
  flag,
  integer,
  list,
  matching,
  optional,
  text,
  withDefault,
} from '@quorate/base'
import { type Ordering, sharedOrdering, type SharedOrderingOptions } from '@quorate/store'
import { type EtcdAccess, EtcdClient } from './client.ts'
import { EtcdLog } from './etcd-log.ts'

/** Options of {@link etcd}. */
export interface EtcdOptions extends EtcdAccess, SharedOrderingOptions {
  /** The name of the store: 1 to 50 letters, digits, `-`, `_` and `.` Its keys start with `quorate/NAME/`. */
  readonly name: string
  /**
   * After each snapshot, compacts the history of the whole etcd cluster up to the previous snapshot. Other clients lose those
   * revisions too, so enable it only on a dedicated cluster. A failed compaction is logged as an error.
   * @default false
   */
  readonly compaction?: boolean
  /**
   * etcd's `--max-request-bytes`, at least 262,144. If etcd rejects a request as too large, the store lowers the limit itself.
   * @default 1_572_864
   */
  readonly maxRequestBytes?: number
  /** Milliseconds that one member may take to respond, including connecting, before the next is tried. @default 3_000 */
  readonly requestTimeoutMs?: number
}

const pem = matching<string | Buffer>('PEM', (given) => typeof given === 'string' || Buffer.isBuffer(given))

const optionsCheck = fields({
  name: matching<string>(
    'a name of 1 to 50 letters, digits, -, _ and .',
    (given) => typeof given === 'string' && /^[\w.-]{1,50}$/.test(given),
  ),
  endpoints: list(text(255), { min: 1, max: 100 }),
  tls: optional(fields({ ca: optional(pem), cert: optional(pem), key: optional(pem) })),
  user: optional(fields({ name: text(255), password: text(1_024) })),
  compaction: withDefault(flag, false),
  maxRequestBytes: withDefault(integer(262_144), 1_572_864),
  requestTimeoutMs: withDefault(integer(100, 600_000), 3_000),
})

/**
 * Keeps the log of a store in etcd: `openStore(definition, { log: etcd({ endpoints, name }) })`.
 *
 * Several processes may open the same store.
 *
 * @throws TypeError for invalid options
 */
export function etcd(options: EtcdOptions): Ordering {
  const { name, endpoints, tls, user, compaction, maxRequestBytes, requestTimeoutMs, ...shared } = options
  const given = { name, endpoints, tls, user, compaction, maxRequestBytes, requestTimeoutMs }
  const checked = checkedOptions('etcd', optionsCheck, given)
  const client = new EtcdClient(checked, checked.requestTimeoutMs)
  const log = new EtcdLog({
    client,
    name,
    compacts: checked.compaction,
    maxRequestBytes: checked.maxRequestBytes,
    random: shared.random,
  })
  return sharedOrdering(log, shared)
}
