import { fork, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { onCheckout, thisCheckout } from '../report/checkout.ts'
import type { counters, Counts } from './counters.ts'
import type { Command, Load, Report } from './protocol.ts'

/** What one load came to. */
export interface LoadResult {
  readonly commitsPerSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
}

/** Three voters as three processes, one of them leading. */
export interface Cluster {
  /** Where the voters are. */
  readonly addresses: readonly string[]
  /** Loads it from inside the leader. */
  load(load: Load): Promise<LoadResult>
  /** Loads it from a fourth process, over TCP. */
  loadFromClient(load: Load): Promise<LoadResult>
  /** Loads it from inside the leader, and returns the work for each commit. */
  count(counter: keyof typeof counters, load: Load): Promise<Record<'leader' | 'follower', Counts>>
  close(): Promise<void>
}

/** Starts three voters with their logs below `directory`, on the packages of `checkout`, and waits until one leads. */
export async function startCluster(directory: string, checkout: string = thisCheckout): Promise<Cluster> {
  const start = (script: string, args: readonly string[]): ChildProcess =>
    fork(join(import.meta.dirname, script), args, {
      execArgv: [...process.execArgv, ...onCheckout(checkout)],
    })
  const voters = [1, 2, 3].map((id) => start('voter.ts', [String(id), join(directory, String(id))]))
  const listening = await Promise.all(voters.map((voter) => nextReport(voter, 'listening')))
  const addresses = listening.map(({ address }) => address)
  const leading = voters.map(async (voter, index) => {
    await nextReport(voter, 'leading')
    return { process: voter, address: addresses[index] as string }
  })
  for (const voter of voters) tell(voter, { type: 'start', addresses })
  const leader = await Promise.race(leading)
  const follower = voters.find((voter) => voter !== leader.process) as ChildProcess
  let client: ChildProcess | undefined
  return {
    addresses,
    load: (load) => measure(leader.process, load),
    loadFromClient: (load) => measure((client ??= start('client.ts', [leader.address])), load),
    async count(counter, load) {
      const both = [leader.process, follower]
      await Promise.all(both.map((voter) => ask(voter, { type: 'start-counting', counter }, 'counting')))
      const commits = (await measure(leader.process, load)).commitsPerSecond * load.seconds
      const perCommit = async (voter: ChildProcess): Promise<Counts> => {
        const { counts } = await ask(voter, { type: 'stop-counting' }, 'counted')
        return Object.fromEntries(Object.entries(counts).map(([name, total]) => [name, total / commits]))
      }
      return { leader: await perCommit(leader.process), follower: await perCommit(follower) }
    },
    async close() {
      const children = client === undefined ? voters : [client, ...voters]
      const exits = children.map((child) => once(child, 'exit'))
      for (const child of children) tell(child, { type: 'stop' })
      await Promise.all(exits)
    },
  }
}

function measure(child: ChildProcess, load: Load): Promise<LoadResult> {
  return ask(child, { type: 'load', ...load }, 'result')
}

function ask<Type extends Report['type']>(
  child: ChildProcess,
  command: Command,
  type: Type,
): Promise<Report & { type: Type }> {
  const report = nextReport(child, type)
  tell(child, command)
  return report
}

function tell(child: ChildProcess, command: Command): void {
  child.send(command)
}

function nextReport<Type extends Report['type']>(
  child: ChildProcess,
  type: Type,
): Promise<Report & { type: Type }> {
  return new Promise((resolve) => {
    const listen = (report: Report): void => {
      if (report.type !== type) return
      child.off('message', listen)
      resolve(report as Report & { type: Type })
    }
    child.on('message', listen)
  })
}
