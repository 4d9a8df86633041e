import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import { makeDirectory } from '@quorate/base/durable-file'
import { createLog, openLog } from '@quorate/log'
import { z } from 'zod'
import { StoreError } from '../../errors.ts'
import { readJson, writeJson } from './durable-file.ts'
import { assertNoForeignData } from './foreign-data.ts'
import { withStoreRemedy } from './lost-log.ts'

const schema = z.strictObject({
  version: z.literal(1),
  nodeId: z.int().min(0),
  directoryId: z.string().min(1).max(64),
  /** The directory was created to join an existing quorum, so its empty log never makes it a voter. */
  joins: z.boolean(),
})

/** The node that a directory belongs to. It never changes. */
export type Identity = Omit<z.output<typeof schema>, 'version'>

/** Where the parts of a store's directory are. */
export interface Layout {
  /** Written last when the directory is made, so that it proves the rest. */
  readonly identity: string
  /** The newest definition that the store was opened with, as an outline. */
  readonly outline: string
  /** There once the node has been a voter. */
  readonly voted: string
  /** Says whether a member of a quorum has caught up since its log was empty. */
  readonly loaded: string
  /** Present from `recoverStore` until the next `openStore`. */
  readonly recovered: string
  readonly log: string
  readonly snapshots: string
}

export function layoutOf(path: string): Layout {
  return {
    identity: join(path, 'store.json'),
    outline: join(path, 'outline.json'),
    voted: join(path, 'voted.json'),
    loaded: join(path, 'loaded.json'),
    recovered: join(path, 'recovered.json'),
    log: join(path, 'log'),
    snapshots: join(path, 'snapshots'),
  }
}

/**
 * Returns the identity of the directory `path`, and creates it if it is new.
 *
 * @returns when all of it is on disk
 * @throws STORE_DIRECTORY_INVALID, what `createLog` throws
 */
export async function openIdentity(
  path: string,
  wanted: Identity & { readonly isAnybody?: boolean },
): Promise<Identity> {
  const layout = layoutOf(path)
  const found = await readIdentity(layout.identity)
  if (found === undefined) {
    await assertNoForeignData(path)
    await makeDirectory(path)
    await createLog({ path: layout.log })
      .catch(async (error: unknown) => {
        if (errorCode(error) !== 'LOG_EXISTS' || !(await isUnused(layout.log))) throw error
      })
      .catch(withStoreRemedy(path))
    const { nodeId, directoryId, joins } = wanted
    await writeJson(layout.identity, { version: 1, nodeId, directoryId, joins })
    return wanted
  }
  if (found.nodeId === wanted.nodeId || wanted.isAnybody === true) return found
  const message = `${path} belongs to node ${found.nodeId}, not to node ${wanted.nodeId}: give each node its own directory`
  throw new StoreError('STORE_DIRECTORY_INVALID', message, { path, nodeId: found.nodeId })
}

/** A crash during the first start leaves such a log. It has no record and no vote, so it is as good as an empty directory. */
async function isUnused(path: string): Promise<boolean> {
  const log = await openLog({ path }).catch(() => undefined)
  const isEmpty = log?.endOffset === 0 && log.hardState === undefined
  await log?.close()
  return isEmpty
}

/** The identity of the directory; undefined if it has none. @throws STORE_DIRECTORY_INVALID */
export async function readIdentity(file: string): Promise<Identity | undefined> {
  try {
    const written = await readJson(file)
    if (written === undefined) return undefined
    const { version: _, ...identity } = schema.parse(written)
    return identity
  } catch (cause) {
    const message = `${file} is damaged or was not written by a store: rejoin this node on an empty directory, or restore a backup with restoreStore`
    throw new StoreError('STORE_DIRECTORY_INVALID', message, {}, { cause })
  }
}

/** A store's snapshot may be as large as its disk tables. */
export const maxSnapshotBytes = Number.MAX_SAFE_INTEGER
