import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually, terminate } from '@quorate/testkit'
import type { Random } from '../../random.ts'
import { rarest } from '../faults.ts'
import type { MemberEvent } from './ownership.ts'
import { inputs } from './writer.ts'

export const memberSessionMs = 6_000

/** Three processes of Copier.java, and what they report. */
export class Copiers implements AsyncDisposable {
  readonly events: MemberEvent[] = []
  readonly consumed: string[] = []
  commits = 0
  readonly #launch: (name: string, ...args: readonly string[]) => ChildProcess
  readonly #slots: { readonly member: string; readonly child: ChildProcess }[]
  #count = 0

  constructor(launch: (name: string, ...args: readonly string[]) => ChildProcess) {
    this.#launch = launch
    this.#slots = [0, 1, 2].map((slot) => this.#start(slot))
  }

  /** Makes members leave, and kills and pauses them, until `signal` aborts. @returns how often each was done */
  async disturb(random: Random, signal: AbortSignal): Promise<Record<string, number>> {
    const counts: Record<string, number> = {
      'members that left': 0,
      'members killed': 0,
      'members paused': 0,
    }
    while (!signal.aborted) {
      const [fault, slot] = [rarest(counts, random), random.between(0, this.#slots.length - 1)]
      const { child, member } = this.#slots[slot]!
      await eventually(`${member} joins`, () => this.events.some((event) => event.member === member))
      await sleep(random.between(1_000, 5_000))
      if (child.exitCode !== null) throw new Error(`${member} ended with ${child.exitCode}`)
      counts[fault]! += 1
      if (fault === 'members paused') {
        child.kill('SIGSTOP')
        await sleep(random.between(0, 2 * memberSessionMs))
        child.kill('SIGCONT')
        continue
      }
      if (fault === 'members killed') child.kill('SIGKILL')
      else child.stdin!.end('leave\n')
      await once(child, 'close')
      this.#slots[slot] = this.#start(slot)
    }
    return counts
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#slots.map(({ child }) => terminate(child)))
  }

  #start(slot: number) {
    const member = `copier-${this.#count++}`
    const child = this.#launch(member, `copier-${slot}`, ...Object.keys(inputs))
    createInterface(child.stdout!).on('line', (line) => {
      const [kind, time, ...items] = line.split(' ')
      if (kind === 'consumed') this.consumed.push(...items)
      else if (kind === 'copied') this.commits += 1
      else
        this.events.push({ member, kind: kind as MemberEvent['kind'], time: Number(time), partitions: items })
    })
    return { member, child }
  }
}
