import assert from 'node:assert/strict'
import type { Counters } from '../counters.ts'
import type { Risk } from './risk.ts'
import type { Run } from './run.ts'

/** Reads and increments the counters on every process that takes itself for a leader, and checks the results. */
export class Clients {
  /** The longest value of each counter that a client has got. */
  readonly confirmed: string[]
  requests = 0
  /** A machine that gets no writes. */
  onlyRead: number | undefined
  readonly #run: Run<Counters>
  readonly #risk: Risk
  /** Whether the reads of this seed take no barrier. */
  readonly #readsThroughFollowers: boolean
  #marks = 0x100
  #pausedUntilMs = Infinity

  constructor(run: Run<Counters>, risk: Risk) {
    this.#run = run
    this.#risk = risk
    this.#readsThroughFollowers = run.random.chance(0.3)
    this.confirmed = run.system.partitions.map(() => '')
    this.#tick()
  }

  /** Sends no new request for `ms`, and begins paused. On a busy shard, the next write hides a wrong copy or makes the followers refuse it. */
  pause(ms: number): void {
    this.#pausedUntilMs = this.#run.system.cluster.clock.now() + ms
  }

  async request(machine: number, shard: number, writes: boolean): Promise<void> {
    const { system } = this.#run
    const { confirmed } = this
    const before = confirmed[shard]!
    const read = (): Promise<string> =>
      this.#readsThroughFollowers ? system.readThroughFollowers(machine, shard) : system.read(machine, shard)
    const value = await (writes
      ? system.increment(machine, String.fromCodePoint(this.#marks++), shard)
      : read())
    assert(
      value.startsWith(before),
      `server ${machine} ${writes ? 'has lost an acknowledged write' : 'returned a stale value'}`,
    )
    assert(new Set(value).size === value.length, 'an increment was applied twice')
    if (value.startsWith(confirmed[shard]!)) confirmed[shard] = value
    else assert(confirmed[shard]!.startsWith(value), 'two confirmed values conflict')
    this.#checkElectable()
    this.requests += 1
  }

  #checkElectable(): void {
    const { system } = this.#run
    for (const { partitionId, isr, eligibleLeaderReplicas } of system.partitions)
      for (const id of [...isr, ...eligibleLeaderReplicas])
        assert(
          id === this.#risk.cause ||
            system.swapped.has(id) ||
            system.valueOn(system.machineOf(id)!, partitionId).startsWith(this.confirmed[partitionId]!),
          `server ${id} can be elected without a confirmed write`,
        )
  }

  #tick(): void {
    const { system, random } = this.#run
    const { cluster } = system
    void this.#run.watch(Promise.resolve().then(() => this.#checkElectable()))
    for (const [machine, { broker }] of system.servers) {
      if (cluster.clock.now() < this.#pausedUntilMs || cluster.frozen.has(machine)) continue
      for (const { role, partitionId } of broker.partitions)
        if (role === 'leader')
          void this.#run.watch(
            this.request(machine, partitionId, machine !== this.onlyRead && random.chance(0.75)),
          )
    }
    cluster.clock.setTimer(random.between(20, 250), () => cluster.processes.size > 0 && this.#tick())
  }
}
