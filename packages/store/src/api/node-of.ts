import { nodeKey } from '../assembly/declared-store.ts'
import { StoreNode } from '../assembly/store-node.ts'
import type { Store } from '../assembly/store.ts'
import type { Definition } from '../schema/definition/parts.ts'

/** The implementation of a store that `openStore` returned. @throws TypeError that names the function `caller` */
export function nodeOf<D extends Definition>(store: Store<D>, caller: string): StoreNode<D> {
  const node = findNode(store)
  if (node !== undefined) return node
  throw new TypeError(`${caller}: the first argument must be a store that openStore returned`)
}

/** Whether the image of `store` is still incomplete, as after a start on an empty disk. */
export function isLoading<D extends Definition>(store: Store<D>): boolean {
  return findNode(store)?.loading.isOpen === false
}

function findNode<D extends Definition>(store: Store<D>): StoreNode<D> | undefined {
  const node = (store as { readonly [nodeKey]?: Store<D> } | undefined)?.[nodeKey] ?? store
  return node instanceof StoreNode ? node : undefined
}
