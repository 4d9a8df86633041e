import type { EventCatalog } from '../state-machine/events/event-catalog.ts'
import type { IndexContents } from './contents.ts'
import { FileContents, type FileContentsOptions } from './files/file-contents.ts'
import { KeyValueContents } from './key-value/key-value-contents.ts'
import type { IndexDirectory, IndexStorage } from './storage.ts'

/** Opens the index in `storage`, which it closes on a failure. @throws IndexDamagedError */
export async function openContents(
  storage: IndexDirectory | IndexStorage,
  options: FileContentsOptions & { readonly catalog: EventCatalog },
): Promise<IndexContents> {
  try {
    return 'get' in storage
      ? new KeyValueContents(storage, options.catalog)
      : await FileContents.open(storage, options)
  } catch (error) {
    await storage.close()
    throw error
  }
}

/** What the last flush to `storage` was given. @throws IndexDamagedError */
export async function savedIn(storage: IndexDirectory | IndexStorage): Promise<unknown> {
  return 'get' in storage ? KeyValueContents.savedIn(storage) : await FileContents.savedIn(storage)
}
