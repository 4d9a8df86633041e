import type { Closers } from '@quorate/base/internal'
import { tcp } from '@quorate/transport-tcp'
import { answerClient } from '../../backends/raft/client-requests.ts'
import { openLink } from '../../backends/raft/link.ts'
import { turnsOf } from '../../backends/shared/shared-ordering.ts'
import type { StoreNode } from '../../assembly/store-node.ts'
import { termOf } from '../../protocol/messages/command-messages.ts'
import { asksForStore, encodeLocated } from '../../protocol/messages/leader-message.ts'
import { encodeMembersReply } from '../../protocol/messages/members-message.ts'
import { messageType } from '../../protocol/messages/message-type.ts'
import { formerIdsOf } from '../../state-machine/system/former-ids.ts'
import type { ValidOptions } from './options.ts'

const noMembers = encodeMembersReply({
  refused: 'this store is no quorum: it was opened without `peers`',
  isUnknown: false,
})

/**
 * Opens the `clientListeners` of a store without `peers`. A member's listeners are part of its link.
 *
 * @returns a function to call once the node is open; until then, clients are told to retry
 * @throws TRANSPORT_ADDRESS_IN_USE, TRANSPORT_ADDRESS_INVALID
 */
export async function serveClients(
  node: StoreNode<any>,
  options: Exclude<ValidOptions, { readonly kind: 'member' }>,
  parts: Closers,
): Promise<() => void> {
  const { clock, logger, kind } = options
  const transport = tcp({ clock, logger })
  const link = await openLink(
    { ...options, ...(kind === 'alone' && { clusterId: 'store' }), peers: {}, listen: undefined, transport },
    parts,
  )
  const { ordering } = node.parts
  const turns = turnsOf(ordering)
  const id = (): string | undefined => node.parts.storeId?.()
  return () =>
    link.serve(
      async (message, asker, path, takesNumbers) => {
        if (message[0] === messageType.members) return noMembers
        const leadership = node.leadership ?? { term: 0, leaderId: undefined, isOwn: false }
        const leader = {
          ...leadership,
          takesOver: turns?.takesOver === true,
          maxFrameBytes: ordering.maxFrameBytes,
          ask: turns?.relay.bind(turns) ?? ordering.ask.bind(ordering),
        }
        const endsTurn = turns !== undefined && leadership.isOwn && termOf(message) === leadership.term
        const response =
          (asker && answerClient(message, asker, leader)) ?? node.answer(message, asker, path, takesNumbers)
        if (endsTurn) return response.finally(() => turns.endTurn())
        return id() !== undefined && asksForStore(message)
          ? encodeLocated(message, await response, {
              storeId: id(),
              restoredAt: node.restoredAt,
              ready: node.isReady,
              isObserver: false,
              hasMoved: node.hasMoved || undefined,
              formerIds: formerIdsOf(node.replicated().state),
              offset: node.offset,
            })
          : response
      },
      { id },
    )
}
