import { closers } from '@quorate/base/internal'
import { openRaft, type RaftTransport } from '@quorate/raft'
import type { Ordering } from '../../protocol/ordering.ts'
import { RaftOrdering } from '../../backends/raft/raft-ordering.ts'
import { ofQuorum } from '../../backends/raft/replay.ts'
import type { Outline } from '../../schema/codecs/shape.ts'
import { openDisk } from './disk.ts'
import type { ValidOptions } from './options.ts'

/** The id of a store that is alone; it keeps it when others join. */
const nodeId = 1

/** A single node has no peers. */
const noTransport: RaftTransport = {
  request: () => Promise.reject(new Error('there is no other node')),
  serve: () => () => undefined,
}

/** Opens a quorum of one: the same files as for several, so that others can join it later. */
export async function openSingleNode(
  options: ValidOptions & { readonly kind: 'alone' },
  outline: Outline,
): Promise<Ordering> {
  const { clock, random, logger } = options
  const parts = closers()
  try {
    const given = { ...options, clusterId: 'store', outline, nodeId, joins: false }
    const { scrubber, lost, ...disk } = await openDisk(given, parts)
    // Such a node never bootstraps a quorum, and has no peer to fetch from.
    if (disk.joins && disk.log.endOffset === 0) throw ofQuorum()
    // With its directory in the list, Raft leaves the refusal of a log with other voters to `replay`.
    const voters = [{ id: nodeId, directoryId: disk.directoryId }]
    const raft = { ...disk, voters, transport: noTransport, clock, random, logger }
    return new RaftOrdering({
      raft,
      open: (stateMachine, retainFrom, _, boundaries) =>
        openRaft({ ...raft, stateMachine, retainFrom, boundaries }),
      scrubber,
      lost,
      timeoutMs: options.commandTimeoutMs,
      release: () => parts.closeAll(),
    })
  } catch (error) {
    await parts.closeAll()
    throw error
  }
}
