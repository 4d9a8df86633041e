import type { SeededRandom } from '@quorate/base/testing'
import type { ShardedSystem } from '../../sharded-system.ts'
import type { Clients } from '../clients.ts'
import type { Labels } from '../labels.ts'
import type { Machines } from '../machines.ts'
import type { Observer } from '../observer.ts'
import type { Risk } from '../risk.ts'
import type { Run } from '../run.ts'

/** The parts of one seed that faults act on. */
export interface FaultContext<System extends ShardedSystem = ShardedSystem> {
  readonly run: Run
  readonly system: System
  readonly random: SeededRandom
  readonly machines: Machines
  readonly clients: Pick<Clients, 'onlyRead' | 'pause'>
  readonly risk: Risk
  readonly labels: Labels
  readonly observer: Observer
  /** The machines whose publishers are slow. */
  readonly slow: Set<number>
  /** The steady faults of messages and storage calls. They can keep a copy from ever completing. */
  readonly noises: readonly { share: number }[]
  /** Draws the replicas of a shard. */
  readonly someServers: () => number[]
}

/** A running process of the server `id`, and a shard, of which it need not have a replica. */
export interface Target {
  readonly id: number
  readonly machine: number
  readonly shard: number
}

export type Faults<Context = FaultContext> = Readonly<
  Record<string, (context: Context, target: Target) => unknown>
>
