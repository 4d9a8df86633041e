import type { Broker } from '../../../src/index.ts'
import type { ShardedSystem } from '../sharded-system.ts'

export const ids = [11, 12, 13, 14]

/** The other of a server's two machines: server 11 runs on machine 11 or 21. */
export function twinOf(machine: number): number {
  return machine < 20 ? machine + 10 : machine - 10
}

/** Starts and stops the processes of servers. */
export class Machines {
  readonly #system: ShardedSystem
  /** The machine on which a server starts next, if it has ever had two. */
  readonly #homes = new Map<number, number>()

  constructor(system: ShardedSystem) {
    this.#system = system
  }

  /** The machines that run a process of the server `id`. */
  running(id: number): number[] {
    return [id, twinOf(id)].filter((machine) => this.#system.servers.has(machine))
  }

  /** Whether the server has one process, which is registered and serves. */
  isServing(id: number): boolean {
    const [machine, other] = this.running(id)
    if (machine === undefined || other !== undefined) return false
    return this.#system.machineOf(id) === machine && this.broker(machine).serving
  }

  /** Whether the controller has registered a running process of the server, and has updated its partitions. */
  readonly isRegistered = (id: number): boolean => {
    const { brokers, sweeps } = this.#system.cluster.image
    const isCurrent = (machine: number) =>
      this.broker(machine).brokerEpoch === (brokers.get(id)?.brokerEpoch ?? -1)
    return this.running(id).some(isCurrent) && sweeps.get(id) === undefined
  }

  homeOf(id: number): number {
    return this.#homes.get(id) ?? id
  }

  broker(machine: number): Broker {
    return this.#system.servers.get(machine)!.broker
  }

  /** Starts the server, unless it has a process. Its disk may be one that a successor has outdated. */
  async start(id: number, { isWiped = false } = {}): Promise<void> {
    if (this.running(id).length > 0) return
    const machine = this.homeOf(id)
    if (isWiped) this.#system.disks.delete(machine)
    await this.#system.start(machine, { id })
  }

  /** Of two processes of one id, the one that stops first never starts again. */
  async stop(machine: number, isOrderly: boolean): Promise<void> {
    const { id } = this.broker(machine)
    await (isOrderly ? this.#system.stop(machine) : this.#system.kill(machine))
    this.#homes.set(id, this.running(id)[0] ?? machine)
  }
}
