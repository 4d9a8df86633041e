import {
  callable,
  type Checked,
  checkedOptions,
  type Clock,
  fields,
  integer,
  matching,
  optional,
  type Random,
  refined,
  systemClock,
  systemRandom,
  text,
  withDefault,
  withMethods,
} from '@quorate/base'
import type { ShardServerOptions } from '@quorate/broker'
import { maxLagCheck } from '@quorate/broker/internal-shards'
import type { Controller } from '@quorate/controller'
import { endPointOfAddress } from '@quorate/controller/internal'
import type { Address, Authentication, Authorization, LoginCredentials, Transport } from '@quorate/transport'
import type { z } from 'zod'
import { checkPeerWatch, peerWatchChecks } from '../failover/options.ts'
import type { ShardMetrics } from '../metrics.ts'
import type { ShardStorage } from '../storage.ts'

/** Options of {@link serveShards}. Those that it does not list are `openShardServer`'s. */
export interface ServeShardsOptions<
  Change = unknown,
  Query = unknown,
  D extends Controller = Controller,
> extends Omit<ShardServerOptions<D>, 'copy' | 'endPoints' | 'label' | 'maxCopiesPerFollower' | 'metrics'> {
  /** A directory for the disk's label and lock, on the same disk as the storage. It is created if it is missing. */
  readonly path: string
  /** The leader parses each change with it, and every replica applies the output. It must be synchronous. */
  readonly change: z.ZodType<Change>
  /** The leader parses each query with it. It must be synchronous. */
  readonly query: z.ZodType<Query>
  /** The caller closes it, after the server. */
  readonly storage: ShardStorage<Change, unknown, Query>
  /**
   * Resolve it with an error when the storage must take no further write, as after a failed write of LevelDB. The server then acknowledges
   * nothing more, gives each write that has reached `apply` SHARD_OUTCOME_UNKNOWN, closes its listener, and hands over its shards.
   * `broker.failed` resolves with that error. A rejection has the same effect. @default the storage never fails as a whole
   */
  readonly failed?: PromiseLike<unknown>
  /** The revision of the changes and snapshots that this server writes. Raise it once every server's `maxRevision` allows it. @default 1 */
  readonly revision?: number
  /** The newest revision that this server can apply and install. It must also support all earlier ones. @default `revision` */
  readonly maxRevision?: number
  /** The address for clients and for other servers, in the transport's format. */
  readonly listen: Address
  /** The address at which they reach this server. It is required if `listen` has a wildcard. @default the listener's */
  readonly advertised?: Address
  /** All servers and clients must state the same `maxFrameBytes`, of 256 KiB or more. @default TCP */
  readonly transport?: Transport
  /** Authenticates clients and other servers. It needs `authorization`. @default every caller may do everything */
  readonly authentication?: Authentication
  /**
   * Writes and imports need `write` on the `topic`, and reads and exports need `read`. Replication needs `clusterAction` on the `cluster`
   * named `kafka-cluster`, so give that only to the servers. It needs `authentication`.
   */
  readonly authorization?: Pick<Authorization, 'audit' | 'isAllowed'>
  /** This server's login at the others. @default anonymous, or the subject of its certificate */
  readonly credentials?: LoginCredentials
  /** The copies that run at once to one follower, apart from those that a request waits for. @default 8 */
  readonly maxCopiesPerFollower?: number
  /**
   * Has a killed server replaced within about half a second, instead of after its session. The server reports peers that refuse
   * connections, and agrees to be fenced early itself, so **`broker.serving` is no lease**. Writes and reads stay linearizable.
   * Set it on every server. It has no effect while any config enables unclean elections. @default true with a definition or `peerTimeoutMs`
   */
  readonly watchesPeers?: boolean | undefined
  /**
   * Milliseconds of silence after which this server is fenced, if neither a peer nor the controller hears it. A longer pause of its
   * process gives its running writes an unknown outcome. From 500 to 200,000, and below `sessionTimeoutMs`. It implies `watchesPeers`.
   * @default a silent server keeps its session
   */
  readonly peerTimeoutMs?: number | undefined
  /** Receives `shardMetrics` and `brokerMetrics`. @default none */
  readonly metrics?: ShardMetrics
}

const transportCheck = refined(
  withMethods<Transport>('listen', 'connect'),
  ({ maxFrameBytes = Infinity }) => maxFrameBytes >= 256 * 1_024,
  'must allow frames of 256 KiB',
)
export const portChecks = {
  transport: optional(transportCheck),
  credentials: optional(withMethods<LoginCredentials>('begin')),
  clock: withDefault(withMethods<Clock>('now', 'setTimer'), systemClock),
  random: withDefault(callable<Random>(), systemRandom),
}

const schema = withMethods<z.ZodType>('safeParse')
const revisionCheck = integer(1, 2 ** 31 - 1)
const ownChecks = {
  path: text(4_096),
  change: schema,
  query: schema,
  storage: withMethods<ShardStorage>('list', 'open', 'remove'),
  failed: optional(withMethods<PromiseLike<unknown>>('then')),
  maxLagMs: maxLagCheck,
  revision: withDefault(revisionCheck, 1),
  maxRevision: optional(revisionCheck),
  listen: text(4_096),
  advertised: optional(text(4_096)),
  authentication: optional(matching<Authentication>('an object', (given) => typeof given === 'object')),
  authorization: optional(withMethods<Pick<Authorization, 'audit' | 'isAllowed'>>('isAllowed')),
  maxCopiesPerFollower: withDefault(integer(1), 8),
  metrics: optional(withMethods<ShardMetrics>('set')),
  ...peerWatchChecks,
  ...portChecks,
}
const absent = matching<undefined>('absent', (given) => given === undefined)
const optionsCheck = refined(
  refined(
    fields({ ...ownChecks, copy: absent, endPoints: absent, label: absent }),
    ({ revision, maxRevision = revision }) => revision <= maxRevision,
    'maxRevision must be at least revision',
  ),
  ({ authentication, authorization }) => (authentication === undefined) === (authorization === undefined),
  'authentication and authorization need each other, or every client could send replication requests',
)

export interface ParsedOptions extends Checked<typeof optionsCheck> {
  /** `openShardServer` checks these. */
  readonly others: Omit<ServeShardsOptions, keyof typeof ownChecks>
}

/** @throws TypeError that names every invalid field */
export function parseOptions(caller: string, options: object): ParsedOptions {
  const own = checkedOptions(caller, optionsCheck, options)
  if (own.advertised === undefined && ['0.0.0.0', '::'].includes(endPointOfAddress(own.listen).host))
    throw new TypeError(
      `${caller}: invalid options: listen has a wildcard, so advertised must give the address of this server`,
    )
  checkPeerWatch(caller, options)
  const others = Object.entries(options).filter(([name]) => !(name in ownChecks))
  return { ...own, others: Object.fromEntries(others) as ParsedOptions['others'] }
}
