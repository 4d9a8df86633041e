import { sleep } from '@quorate/base'
import { z } from 'zod'
import { renderTable } from '../render/table.ts'
import type { ClusterClient } from '../client/pages.ts'
import type { Waiting } from './waiting.ts'

/** The `--json` output of the `quorum` commands: the current members. */
export const quorumMembersOutput = z.array(
  z.strictObject({
    id: z.int(),
    isVoter: z.boolean(),
    isLeader: z.boolean(),
    /** Batches that it lacks; null if the leader has not heard of it. */
    lag: z.number().nullable(),
  }),
)
type QuorumMembers = z.output<typeof quorumMembersOutput>
type Quorum = Pick<ClusterClient, 'members'>

/** A controller that is to vote. */
export interface NewVoter {
  readonly id: number
  /** Where the other controllers reach it. */
  readonly address: string
  /** Milliseconds until it must have caught up. */
  readonly timeoutMs: number
}

const retryMs = 250

/**
 * Promotes a running controller to voter, and waits for that.
 *
 * @throws the error that prevented it until `timeoutMs`
 */
export async function addVoter(
  quorum: Quorum,
  { id, address, timeoutMs }: NewVoter,
  { clock, signal, report }: Waiting,
): Promise<QuorumMembers> {
  const dueMs = clock.now() + timeoutMs
  for (;;) {
    try {
      await quorum.members.add(id, address)
      return await listMembers(quorum)
    } catch (error) {
      signal.throwIfAborted()
      if (clock.now() >= dueMs) throw error
      report(`node ${id} is not a voter yet: ${(error as Error).message}`)
      await sleep(clock, retryMs, signal)
    }
  }
}

/** Takes a voter out, whether it runs or not. @throws STORE_MEMBERS_REFUSED: it is none or the last one, or, without `force`, no majority of the others responds */
export async function removeVoter(
  quorum: Quorum,
  id: number,
  options: { readonly force?: boolean } = {},
): Promise<QuorumMembers> {
  await quorum.members.remove(id, options)
  return listMembers(quorum)
}

/** Has another controller be the active one: the one that is named, or the one with the most of the log. */
export async function transferLeadership(quorum: Quorum, id?: number): Promise<QuorumMembers> {
  await quorum.members.transferLeadership(id)
  return listMembers(quorum)
}

/** One line a node. */
export function quorumMembersTable(members: QuorumMembers): string {
  const rows = members.map(({ id, isVoter, isLeader, lag }) => [
    id,
    isLeader ? 'leader' : isVoter ? 'voter' : 'observer',
    lag ?? 'unknown',
  ])
  return renderTable(
    [{ title: 'node', align: 'right' }, { title: 'role' }, { title: 'lag', align: 'right' }],
    rows,
  )
}

async function listMembers({ members }: Quorum): Promise<QuorumMembers> {
  const list = await members.list()
  return list.map(({ id, isVoter, isLeader, lag }) => ({ id, isVoter, isLeader, lag: lag ?? null }))
}
