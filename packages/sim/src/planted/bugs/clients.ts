import type { Edit, PlantedBug } from '../planted-bug.ts'

function bug(name: string, ...edits: Edit[]): PlantedBug {
  return { name: `client: ${name}`, package: 'store', application: 'client', edits }
}

/** Bugs in what a client is told. A release has had each of them. */
export const clientBugs: readonly PlantedBug[] = [
  bug('reads from a node that is loading', {
    file: 'assembly/request-handler.ts',
    find: 'if (!loading.isOpen) {',
    replace: 'if (false) {',
  }),
  bug('reads from a new node that has restarted early', {
    file: 'backends/raft/raft-ordering.ts',
    find: 'Math.max(1, this.#caughtUpAt)',
    replace: '1',
  }),
  bug('has its deferred commands fill a limit on requests', {
    file: 'node/rpc/bundle-response.ts',
    find: 'undefined) this.#returnIfStalled()',
    replace: 'undefined) return',
  }),
  bug('stays with an isolated node', {
    file: 'features/changes/client/watch-opening.ts',
    find: 'if (candidates.length === 0) return',
    replace: 'return',
  }),
  bug('connects again after it is closed', {
    file: 'api/client/node-connections.ts',
    find: 'if (this.isClosed) throw clientClosed()',
    replace: '',
  }),
  bug("takes a node's close for its own", {
    file: 'api/client/steady-node.ts',
    find: 'isClientClosed(error)',
    replace: "errorCode(error) === 'STORE_CLOSED'",
  }),
  bug("passes on a node's close from a list of consumers", {
    file: 'api/client/client-reads.ts',
    find: 'ask: steady.read',
    replace: 'ask: steady.ask.bind(steady)',
  }),
  bug('stays with a lagging node whose read throws', {
    file: 'assembly/request-handler.ts',
    find: '{ ...reply, offset: state().offset }',
    replace: 'reply',
  }),
  bug('gets STORE_MOVED for a command that the target has committed', {
    file: 'client/calls/doubt.ts',
    find: "code !== 'STORE_MOVED'",
    replace: 'true',
  }),
  bug('the source of a move confirms a barrier', {
    file: 'assembly/store-node.ts',
    find: 'if (this.hasMoved) throw',
    replace: 'if (false) throw',
  }),
  bug('keeps searching while it is idle', {
    file: 'api/client/leader-finder.ts',
    find: '&& !isNeeded()',
    replace: '&& false',
  }),
  bug(
    'is denied a command that has committed',
    {
      file: 'client/calls/doubt.ts',
      find: 'ofAnyNode.has(code)',
      replace: 'false',
    },
    {
      file: 'assembly/request-handler.ts',
      find: 'this.#unlessCommitted(request, refusal)',
      replace: 'refusal',
    },
  ),
]
