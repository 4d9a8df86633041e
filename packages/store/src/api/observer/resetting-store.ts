import type { ConsumerManagement } from '../../features/consumers/client/consumer.ts'
import type { Commands } from '../../client/calls/commands-of.ts'
import type { SubscribeOptions } from '../../client/events/event-streams.ts'
import { nodeKey } from '../../assembly/declared-store.ts'
import { type Identified, identityKey } from '../../assembly/store-identity.ts'
import type { StoreNode } from '../../assembly/store-node.ts'
import type { Store } from '../../assembly/store.ts'
import type { Members } from '../../protocol/members.ts'
import type { StoreStatus } from '../../protocol/status.ts'
import type { Any } from '../../schema/definition/any.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import { continuedChanges, continuedFollowing } from './continued-readers.ts'
import type { NodeSuccession } from './node-succession.ts'

/** One `Store` for all the nodes of an observer. Whatever a caller may keep, such as `execute`, outlasts a reset. */
export function resettingStore<D extends Definition>(nodes: NodeSuccession<D>): Store<D> {
  const caughtUp = async (signal?: AbortSignal): Promise<StoreNode<D>> => {
    const node = await nodes.caughtUp(signal)
    signal?.throwIfAborted()
    return node ?? Promise.reject(nodes.ended)
  }
  const commands = (of: (node: StoreNode<D>) => Commands<D>): Commands<D> =>
    forwarded(nodes, (node) => {
      const { execute, attempt } = of(node)
      return { execute, attempt }
    })
  async function* subscribeLater(options: SubscribeOptions | undefined): AsyncGenerator<Any> {
    const node = await nodes.caughtUp(options?.signal)
    if (node !== undefined) yield* node.subscribe(options)
    else if (nodes.ended?.code === 'STORE_FAILED') throw nodes.ended
  }
  const members: Members = {
    view: () => nodes.newest.members.view(),
    list: () => nodes.withOpen((node) => node.members.list()),
    join: () => nodes.withOpen((node) => node.members.join()),
    add: (id, address) => nodes.withOpen((node) => node.members.add(id, address)),
    remove: (id, options) => nodes.withOpen((node) => node.members.remove(id, options)),
    transferLeadership: (to) => nodes.withOpen((node) => node.members.transferLeadership(to)),
  }
  const store: Store<D> & Identified = {
    [identityKey]: {
      current: () => nodes.shown[identityKey].current(),
      assign: () => nodes.withOpen((node) => node[identityKey].assign()),
    },
    get image() {
      return nodes.shown.image
    },
    get offset() {
      return nodes.shown.offset
    },
    get restoredAt() {
      return nodes.shown.restoredAt
    },
    get historyStart() {
      return nodes.shown.historyStart
    },
    ...commands((node) => node),
    onBehalfOf: (asker) => commands((node) => node.onBehalfOf(asker)),
    within: (transaction) => nodes.newest.within(transaction),
    changes: (options = {}) => continuedChanges(nodes, options),
    follow: (readers, options = {}) => continuedFollowing(nodes, readers, options),
    history: (options) => nodes.shown.history(options),
    events: (options: Any) => nodes.shown.events(options),
    load: (entity: Any, key?: unknown): Any => nodes.shown.load(entity, key),
    subscribe: (options: Any) => nodes.current?.subscribe(options) ?? subscribeLater(options),
    project: async (projection) => (nodes.current ?? (await caughtUp())).project(projection),
    consume: async (name: string, query: Any, handler: Any, options?: Any) =>
      (nodes.current ?? (await caughtUp(options?.signal))).consume(name, query, handler, options),
    consumers: forwarded<D, ConsumerManagement>(nodes, (node) => node.consumers),
    members,
    barrier: (options) => nodes.withOpen((node) => node.barrier(options)),
    hasQuorum: () => nodes.withOpen((node) => node.hasQuorum()),
    snapshot: () => nodes.withOpen((node) => node.snapshot()),
    purge: (options) => nodes.withOpen((node) => node.purge(options)),
    status: () => statusOf(nodes),
    failed: nodes.failed,
    close: () => nodes.close(),
    [Symbol.asyncDispose]: () => nodes.close(),
  }
  return Object.defineProperty(store, nodeKey, { get: () => nodes.shown })
}

/** A tree of async functions with the shape of `of(node)`. Each calls its counterpart on the newest node. */
function forwarded<D extends Definition, Tree extends object>(
  nodes: NodeSuccession<D>,
  of: (node: StoreNode<D>) => Tree,
): Tree {
  const trees = new WeakMap<StoreNode<D>, Tree>()
  const treeOf = (node: StoreNode<D>): Tree => trees.getOrInsertComputed(node, () => of(node))
  const copy = (part: Any, find: (tree: Tree) => Any): unknown =>
    typeof part === 'function'
      ? (...given: unknown[]) => nodes.withOpen((node) => find(treeOf(node))(...given))
      : Object.fromEntries(Object.keys(part).map((key) => [key, copy(part[key], (tree) => find(tree)[key])]))
  return copy(treeOf(nodes.newest), (tree) => tree) as Tree
}

async function statusOf<D extends Definition>(nodes: NodeSuccession<D>): Promise<StoreStatus> {
  const { ended, failedAtMs: sinceMs } = nodes
  if (ended?.code === 'STORE_CLOSED') throw ended
  const status = await nodes.newest.status()
  if (ended === undefined || status.problems.length > 0) return status
  return { ...status, problems: [{ code: 'STORE_FAILED', sinceMs, message: ended.message, details: {} }] }
}
