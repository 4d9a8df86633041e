import { join } from 'node:path'
import { Process } from '@quorate/testkit'
import { freeAddresses } from '../quorum/go-peer.ts'
import { machineMs } from './definition.ts'
import type { MembersOperations, MembersTask } from './members.ts'
import type { VoterOperations, VoterTask } from './voter.ts'

/** What the leader has used during an action. */
export interface Cost {
  readonly ms: number
  readonly cpuMs: number
  readonly sentBytes: number
  readonly records: number
  /** What the action has counted. */
  readonly count: number
}

const callTimeoutMs = 300_000

/** Three voters and the members, as processes. The first voter leads, and also serves the changes of every member. */
export class RunningFleet implements AsyncDisposable {
  readonly members: Process<MembersOperations, MembersTask>
  readonly #voters: readonly Process<VoterOperations, VoterTask>[]
  readonly #leader: Process<VoterOperations, VoterTask>

  private constructor(directory: string, size: Omit<MembersTask, 'peers'>, addresses: readonly string[]) {
    const peers = Object.fromEntries(addresses.map((address, index) => [index + 1, address]))
    this.#voters = addresses.map((_, index) => {
      const home = join(directory, `voter-${index + 1}`)
      const task = { id: index + 1, path: join(home, 'data'), peers }
      return new Process(join(import.meta.dirname, 'voter.ts'), home, { task, callTimeoutMs })
    })
    this.#leader = this.#voters[0]!
    this.members = new Process(join(import.meta.dirname, 'members.ts'), join(directory, 'members'), {
      task: { ...size, peers: addresses },
      callTimeoutMs,
    })
  }

  /** No member has joined yet. */
  static async start(directory: string, size: Omit<MembersTask, 'peers'>): Promise<RunningFleet> {
    const fleet = new RunningFleet(directory, size, await freeAddresses(3))
    await Promise.all([...fleet.#voters, fleet.members].map((each) => each.start()))
    await fleet.#leader.call('lead')
    return fleet
  }

  /** @throws Error if the leader changes meanwhile */
  async measure(action: () => Promise<number>): Promise<Cost> {
    const before = await this.#leader.call('usage')
    const count = await action()
    const after = await this.#leader.call('usage')
    if (after.leaderChanges !== before.leaderChanges || after.leaderChanges % 2 === 0)
      throw new Error('the measured voter has lost its leadership')
    return {
      ms: after.atMs - before.atMs,
      cpuMs: after.cpuMs - before.cpuMs,
      sentBytes: after.sentBytes - before.sentBytes,
      records: after.offset - before.offset,
      count,
    }
  }

  /** @returns the milliseconds until all units of `member` run again: from the end of its session, and from its loss */
  async lose(member: string): Promise<{ readonly afterEndMs: number; readonly afterLossMs: number }> {
    const lostMs = machineMs()
    const [endedMs, startedMs] = await Promise.all([
      this.#leader.call('sessionEnd', member),
      this.members.call('lose', member),
    ])
    return { afterEndMs: startedMs - endedMs, afterLossMs: startedMs - lostMs }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.members, ...this.#voters].map((each) => each.kill()))
  }
}
