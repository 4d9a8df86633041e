/** A voter in a process of its own, with its log on disk and fsync on. */
import { subscribe } from 'node:diagnostics_channel'
import type { Socket } from 'node:net'
import { type MemberOptions, openStore } from '@quorate/store'
import { eventually, readTask, serve } from '@quorate/testkit'
import { definition, machineMs } from './definition.ts'

export type VoterTask = Required<Pick<MemberOptions, 'id' | 'path' | 'peers'>>

/** The counters of a voter's process. */
export interface Usage {
  readonly atMs: number
  /** User and system time, of all threads. */
  readonly cpuMs: number
  /** TCP payload, to clients and to followers. */
  readonly sentBytes: number
  /** The records in the log. */
  readonly offset: number
  /** How often this process has become the leader, or stopped being it. */
  readonly leaderChanges: number
}

const task = readTask() as VoterTask
const sockets: Socket[] = []
let leaderChanges = 0
for (const channel of ['net.server.socket', 'net.client.socket'])
  subscribe(channel, (message) => sockets.push((message as { readonly socket: Socket }).socket))
for (const channel of ['quorate:store:leadership-began', 'quorate:store:leadership-ended'])
  subscribe(channel, () => (leaderChanges += 1))

const store = await openStore(definition, { ...task, logger: { ...console, debug: () => undefined } })

const operations = {
  async lead(): Promise<void> {
    await eventually('this voter leads', async () => {
      await store.members.transferLeadership(task.id)
      return leaderChanges % 2 === 1
    })
  },

  async usage(): Promise<Usage> {
    const { user, system } = process.cpuUsage()
    const sentBytes = sockets.reduce((sum, { bytesWritten }) => sum + bytesWritten, 0)
    const { offset } = store
    return { atMs: machineMs(), cpuMs: (user + system) / 1_000, sentBytes, offset, leaderChanges }
  },

  /** @returns the time at which the end of the member's session is committed */
  async sessionEnd(member: string): Promise<number> {
    for await (const { image } of store.changes({ readLog: false }))
      if (image.workers.members.get(member)?.state !== 'online') break
    return machineMs()
  },
}

export type VoterOperations = typeof operations

serve(operations)
