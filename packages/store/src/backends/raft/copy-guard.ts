import type { RaftTransport } from '@quorate/raft'
import { traitsOf } from './transport-traits.ts'

/**
 * The transport for the target of a restore or a move. While `isCopying`, it confirms no barrier of another node: the end of its log
 * is not the store's current state yet. Other nodes still fetch, so one that joins early copies the log meanwhile.
 */
export function guardCopy(transport: RaftTransport, isCopying: () => boolean): RaftTransport {
  return {
    ...traitsOf(transport),
    request: (to, request, options) => transport.request(to, request, options),
    meet: (id, endpoints) => transport.meet?.(id, endpoints),
    serve: (handler) =>
      transport.serve((request, sender) =>
        request.type === 'read-index' && isCopying()
          ? Promise.resolve({ type: 'read-index', epoch: request.epoch, error: 'NOT_LEADER', offset: 0 })
          : handler(request, sender),
      ),
  }
}
