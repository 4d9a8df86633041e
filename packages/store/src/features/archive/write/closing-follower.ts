import { lineageOf } from '../../../state-machine/system/lineage-command.ts'
import { ChunkWriter } from './chunk-writer.ts'
import type { WriterPorts } from './ports.ts'

/** Milliseconds for which a closing node waits for a successor's barrier. */
const successorMs = 1_000

/**
 * The unarchived writes of a node that does not lead when it closes. If the leader has crashed or resigned, and the voters close
 * before an election, no other node archives them.
 */
export class ClosingFollower {
  #hasLeader = false
  #onNoLeader: (() => void) | undefined

  leadership(hasLeader: boolean): void {
    this.#hasLeader = hasLeader
    if (!hasLeader) this.#onNoLeader?.()
  }

  /** Sends those writes, or leaves them to a successor. @throws if it can do neither */
  async drain(ports: WriterPorts, known: ChunkWriter | undefined, hasMoved: boolean): Promise<void> {
    const { offset } = ports.backlog.last
    if (offset <= (known?.restorable ?? 0)) return
    if (this.#hasLeader && (await this.#hasSuccessor(ports))) return
    try {
      await (hasMoved ? known?.send() : sendUpTo(offset, ports, known))
    } catch (err) {
      const view = ports.node.parts.ordering.members?.view()
      if (view === undefined || view.members.some(({ id, isVoter }) => isVoter && id === view.nodeId))
        throw err
      // A majority of the others has committed the removal, but their next leader does not announce itself to this node.
      ports.logger.info(
        { err },
        'this node is no longer a voter, and leaves its unarchived writes to the others',
      )
    }
  }

  /** An elected node archives nothing before its first commit, and may close sooner. A barrier shows that it has got that far. */
  #hasSuccessor({ node, clock }: WriterPorts): Promise<boolean> {
    const outcome = Promise.withResolvers<boolean>()
    const deny = (): void => outcome.resolve(false)
    this.#onNoLeader = deny
    node.confirm().then(() => outcome.resolve(true), deny)
    return outcome.promise.finally(clock.setTimer(successorMs, deny))
  }
}

async function sendUpTo(offset: number, ports: WriterPorts, known: ChunkWriter | undefined): Promise<void> {
  const lineage = lineageOf(ports.node.replicated().state)
  if (lineage?.restoredAt !== ports.node.restoredAt) throw new Error('no leader has begun the archive')
  const chunks = known?.lineage === lineage.id ? known : new ChunkWriter(ports, lineage.id)
  await chunks.refresh()
  // Only a barrier can tell another log's head, and a new run needs a base. Both need a leader.
  if (offset > chunks.restorable && chunks.stranger === undefined && chunks.continuesHead())
    await chunks.send()
  if (offset > chunks.restorable) throw new Error('they need a new base, and there is no leader')
}
