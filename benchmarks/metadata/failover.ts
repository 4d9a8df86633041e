import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { connectStore } from '@quorate/store'
import { freeAddresses } from '../quorum/go-peer.ts'
import { median } from '../table.ts'
import type { Row } from '../table.ts'
import { beginCluster, type Caller, commandTimeoutMs, controller, createTopics } from './cluster.ts'

/** Kills the active one of three controllers `rounds` times, with a million partitions and with a thousand. */
export async function* failoverRows(rounds: number): AsyncIterable<Row> {
  const [few, many] = [await killAgainAndAgain(100, rounds), await killAgainAndAgain(100_000, rounds)]
  const rowOf = (until: string, field: keyof Failover): Row => {
    const [value = NaN, peerValue = NaN] = [many, few].map((each) => median(each.map((one) => one[field])))
    return {
      row: `active controller killed: until ${until}, at 1,000,000 partitions`,
      value,
      unit: 'ms',
      peer: 'at 1,000',
      peerValue,
    }
  }
  yield { ...rowOf('the next commit', 'committedMs'), target: 1.2, promise: 'at most' }
  yield rowOf('its process is gone', 'goneMs')
}

/** Milliseconds from a kill on. */
interface Failover {
  /** The system frees the memory of a process before it closes its sockets, by which the others learn of it. */
  readonly goneMs: number
  readonly committedMs: number
}

async function killAgainAndAgain(topics: number, rounds: number): Promise<readonly Failover[]> {
  // On the disk that the repository is on: the system's temporary directory may be memory.
  const directory = await mkdtemp(join(import.meta.dirname, '..', 'node_modules', '.metadata-'))
  const [one = '', two = '', three = ''] = await freeAddresses(3)
  const peers = { 1: one, 2: two, 3: three }
  const start = (id: number): ChildProcess =>
    fork(join(import.meta.dirname, 'killed.ts'), [
      String(id),
      join(directory, String(id)),
      JSON.stringify(peers),
    ])
  const controllers = new Map([1, 2, 3].map((id) => [id, start(id)]))
  const client = connectStore(controller, { peers, commandTimeoutMs })
  try {
    await beginCluster(client, 30)
    await createTopics(client, topics)
    const failovers: Failover[] = []
    for (let round = 0; round < rounds; round += 1) {
      const leaderId = await steadyLeader([...controllers.values()])
      const leader = controllers.get(leaderId)!
      const startMs = performance.now()
      leader.kill('SIGKILL')
      await once(leader, 'exit')
      const goneMs = performance.now() - startMs
      await change(client, round)
      failovers.push({ goneMs, committedMs: performance.now() - startMs })
      controllers.set(leaderId, start(leaderId))
    }
    return failovers
  } finally {
    await client.close()
    for (const child of controllers.values()) child.kill('SIGKILL')
    await rm(directory, { recursive: true })
  }
}

/** @returns who leads, once all have everything that is committed */
async function steadyLeader(controllers: readonly ChildProcess[]): Promise<number> {
  const told = controllers.map(async (child) => {
    const answer = once(child, 'message')
    child.send('who leads?')
    return ((await answer) as [{ readonly leaderId: number }])[0].leaderId
  })
  const [leaderId = 0, ...others] = await Promise.all(told)
  return others.every((id) => id === leaderId) ? leaderId : steadyLeader(controllers)
}

async function change({ execute }: Caller, round: number): Promise<void> {
  const configs = [{ name: 'retention.ms', configOperation: 0, value: String(round) }]
  await execute.incrementalAlterConfigs({
    resources: [{ resourceType: 2, resourceName: 'topic-0', configs }],
  })
}
