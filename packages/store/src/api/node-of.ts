import { StoreNode } from '../assembly/store-node.ts'
import type { Store } from '../assembly/store.ts'
import type { Definition } from '../schema/definition/parts.ts'
import { shownNodeOf } from './observer/resetting-store.ts'

/** The implementation of a store that `openStore` returned. @throws TypeError that names the function `caller` */
export function nodeOf<D extends Definition>(store: Store<D>, caller: string): StoreNode<D> {
  if (store instanceof StoreNode) return store as StoreNode<D>
  const shown = shownNodeOf(store)
  if (shown !== undefined) return shown
  throw new TypeError(`${caller}: the first argument must be a store that openStore returned`)
}

/** Whether the image of `store` is still incomplete, as after a start on an empty disk. */
export function isLoading<D extends Definition>(store: Store<D>): boolean {
  const node = store instanceof StoreNode ? store : shownNodeOf(store)
  return node?.loading.isOpen === false
}
