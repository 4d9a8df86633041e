import { announceCommand, announcementOf, encodeAnnouncement } from '../../protocol/announcements.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { ExecutorLimits } from '../leader/executor-options.ts'
import type { Folded } from '../replica/folded.ts'
import type { SchemaGuard } from './schema-guard.ts'
import type { Caller } from '../rpc/caller.ts'

/** The node that announces. */
export interface AnnouncingNode {
  readonly parts: {
    readonly engine: Pick<Machine, 'outline' | 'schema'>
    readonly ordering: Ordering
    readonly limits: ExecutorLimits
  }
  barrier(): Promise<unknown>
  replicated(): Folded
}

/**
 * Once a node has caught up, checks its definition against the stored data and announces it, so that the leader writes nothing
 * that the node cannot fold. If the leader cannot be reached, the next leader change repeats this.
 */
export async function announceSchema(
  node: AnnouncingNode,
  caller: Pick<Caller, 'call'>,
  guard: SchemaGuard,
  onMisfit: (error: Error) => void,
): Promise<void> {
  if (
    !(await node.barrier().then(
      () => true,
      () => false,
    ))
  )
    return
  try {
    guard.caughtUp()
  } catch (error) {
    return onMisfit(error as Error)
  }
  await announce(node, caller).catch(() => undefined)
}

async function announce(node: AnnouncingNode, caller: Pick<Caller, 'call'>): Promise<void> {
  const { engine, ordering, limits } = node.parts
  // Without an id or a member list, the announcement could never be withdrawn.
  if (ordering.nodeId < 0 || ordering.members === undefined) return
  const outline = announcementOf(engine, limits.maxImageBytes)
  if (node.replicated().memberSchemas.get(ordering.nodeId) === outline) return
  await caller.call(
    announceCommand,
    encodeAnnouncement({ nodeId: ordering.nodeId, outline }),
    () => undefined,
  )
}
