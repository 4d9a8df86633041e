import type { Clock, Logger, Random } from '@quorate/base'
import type { EndPoint, PartitionStorage, ReplicationOptions } from '@quorate/broker'
import type { Credential, BalancerSettings } from '@quorate/controller'
import type { FaultInjector, KafkaListenerOptions, KafkaSettings } from '@quorate/kafka'
import type { RaftTuning } from '@quorate/raft'
import type { ClientListener } from '@quorate/store'
import type {
  Address,
  Authentication,
  HandledApi,
  LoginCredentials,
  ScramMechanism,
  Transport,
} from '@quorate/transport'
import type { Role } from '../config/schema.ts'
import type { NodeHttpOptions } from '../http/options.ts'
import type { AuthorizerOptions } from './acl-authorization.ts'

/** A client listener for Quorate's own protocol. */
interface NodeClientListener extends ClientListener {
  /** How the cluster's users can log in. @default no SASL */
  readonly saslMechanisms?: readonly ScramMechanism[]
}

/** A listener for Kafka clients. */
export interface NodeKafkaListener extends Omit<KafkaListenerOptions, 'mechanisms'> {
  /** How the cluster's users can log in. PLAIN verifies the password against the user's SCRAM credential. @default no SASL */
  readonly saslMechanisms?: readonly (ScramMechanism | 'PLAIN')[]
}

/** Makes a broker store records and serve Kafka clients. Every broker of the cluster needs it. */
export interface NodeKafkaOptions {
  readonly listeners: readonly NodeKafkaListener[]
  /** Where the records are stored. The caller closes it after the node. */
  readonly storage: PartitionStorage
  /** The directory that Kafka's tools show for `storage`. @default 'memory' */
  readonly logDir?: string
  readonly settings?: KafkaSettings
  /** For tests of clients: delays requests or makes them fail. @default none */
  readonly faults?: FaultInjector
  /** Intervals and limits of replication, retention and compaction. */
  readonly replication?: Omit<ReplicationOptions, 'connect' | 'listenerName' | 'storage'>
}

/** Options of `openNode`. */
export interface NodeOptions {
  /** The directory of the metadata store. It is created if it is missing. No other process may use it. */
  readonly path: string
  /** Unique in the cluster. It must never be reused for another node. */
  readonly id: number
  /** Nodes with another cluster id are refused. */
  readonly clusterId: string
  readonly roles: readonly Role[]
  /** The addresses of the bootstrap voters, by id. Use the same value on every node. Empty with `controllerAddresses`. */
  readonly controllers: Readonly<Record<number, Address>>
  /**
   * For a node that is only a broker: addresses at which it asks for the voters, which needs Describe on the cluster. `openNode`
   * waits up to `initialRegistrationTimeoutMs` for a response. @default it uses `controllers`
   */
  readonly controllerAddresses?: readonly Address[] | undefined
  /** Ends the wait for `controllerAddresses`. */
  readonly signal?: AbortSignal
  /** The address to listen on. Required for a node that is only a broker. @default its address among `controllers` */
  readonly listen?: Address
  /** The end points to register, given the bound address. Brokers replicate over the first. @default that address, as PLAINTEXT */
  readonly endPoints?: (address: Address) => readonly EndPoint[]
  /** Additional listeners for clients of Quorate's own protocol, each with its own security. @default none */
  readonly clientListeners?: readonly NodeClientListener[]
  /** Requires the role broker. @default the broker holds no records and has no Kafka listener */
  readonly kafka?: NodeKafkaOptions
  /** Serves health probes, Prometheus metrics and the web console, with the node's users and ACLs. @default no HTTP listener */
  readonly http?: NodeHttpOptions | undefined
  /** Additional RPC handlers, served on `listen` and on `clientListeners`. */
  readonly handlers?: readonly HandledApi[]
  /**
   * Applies to a new directory. The first controllers `bootstrap` the cluster together. A controller that is added later, or that
   * has lost its disk, must `join`; it becomes a voter once it has caught up. @default 'bootstrap'
   */
  readonly start?: 'bootstrap' | 'join'
  /** Changes nothing, because the first election always waits for all `controllers`. `false` is refused. */
  readonly waitForPeers?: boolean | undefined
  /** Failure domain of a broker. @default none */
  readonly rack?: string | undefined
  /** How nodes reach each other. @default TCP */
  readonly transport?: Transport
  /** The credentials with which this node logs in to the others. @default none; a TLS certificate still identifies it */
  readonly credentials?: LoginCredentials
  /** Authenticates the clients of `listen`. @default no authentication */
  readonly authentication?: Authentication
  /** How the cluster's users can log in, in addition to `authentication`. @default no SASL */
  readonly saslMechanisms?: readonly ScramMechanism[]
  /** The users to create if this node bootstraps the cluster. @default none */
  readonly firstUsers?: readonly Credential[]
  /** Enforces the cluster's ACLs. @default every client may do everything */
  readonly authorizer?: AuthorizerOptions
  /** Raft timeouts and limits. */
  readonly raft?: RaftTuning
  /** Milliseconds without a heartbeat after which a broker is fenced and stops serving. @default 9_000 */
  readonly sessionTimeoutMs?: number
  /** Turns on the balancer while this node is the active controller. Set it on every controller. @default false */
  readonly balancer?: boolean | BalancerSettings | undefined
  /** Milliseconds between the heartbeats of a broker. @default 2_000 */
  readonly heartbeatIntervalMs?: number
  /** Milliseconds until a broker must have registered for the first time. @default 60_000 */
  readonly initialRegistrationTimeoutMs?: number
  /** Milliseconds that a stopping broker waits for its partitions to get new leaders. @default 20_000 */
  readonly controlledShutdownTimeoutMs?: number
  /** @default systemClock */
  readonly clock?: Clock
  /** @default systemRandom */
  readonly random?: Random
  /** @default silentLogger */
  readonly logger?: Logger
}
