import { resolve } from 'node:path'
import { type Random, systemRandom } from '@quorate/base'
import { onlyOptions, randomId } from '@quorate/base/internal'
import { type Identity, layoutOf, openIdentity, readIdentity } from './identity.ts'

/** Options of {@link createStore}. */
export interface CreateOptions {
  /** The directory to create. */
  readonly path: string
  /** The node that will use it. */
  readonly id: number
  /** See the option of `openStore`. @default 'bootstrap' */
  readonly start?: 'bootstrap' | 'join'
  /** The id of the directory, when it takes over a log that already has one. @default a random id */
  readonly directoryId?: string
  /** Generates the directory id. @default systemRandom */
  readonly random?: Random
}

/**
 * Creates a node's directory without opening it, to prepare a disk in advance. `openStore` creates a missing directory
 * automatically.
 *
 * @returns its identity, once it is on disk. An existing directory of this node is left unchanged
 * @throws STORE_DIRECTORY_INVALID (it is another node's, or holds data in another layout), what `createLog` throws
 */
export async function createStore(options: CreateOptions): Promise<Identity> {
  onlyOptions('createStore', options, ['path', 'id', 'start', 'directoryId', 'random'])
  const { path, id, start = 'bootstrap', random = systemRandom } = options
  const { directoryId = randomId(random) } = options
  if (!/^.{1,64}$/s.test(directoryId))
    throw new TypeError('createStore: `directoryId` must have 1 to 64 characters')
  return openIdentity(resolve(path), { nodeId: id, directoryId, joins: start === 'join' })
}

/**
 * Reads the identity of a store's directory; `undefined` if there is no store. @throws STORE_DIRECTORY_INVALID if it is
 * damaged
 */
export async function identifyStore(path: string): Promise<Identity | undefined> {
  return readIdentity(layoutOf(resolve(path)).identity)
}
