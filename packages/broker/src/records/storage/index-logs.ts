import type { PartitionStorage } from './partition-log.ts'

const suffix = '.aborts'

/** The name of the log that holds the abort index of the log `name`. */
export function indexName(name: string): string {
  return name + suffix
}

/**
 * A view of a storage in which an index never outlives its log: it is deleted before the log is deleted or renamed, and rebuilt if
 * the log is loaded again. `names` omits the indexes, and must be called first. Deleting an index that does not exist does nothing.
 */
export function withIndexLogs(storage: PartitionStorage): PartitionStorage {
  const indexes = new Set<string>()
  const deleteIndex = async (name: string): Promise<void> => {
    if (!indexes.has(name)) return
    await storage.delete(name)
    indexes.delete(name)
  }
  return {
    async names() {
      const names = await storage.names()
      for (const name of names) if (name.endsWith(suffix)) indexes.add(name)
      return names.filter((name) => !indexes.has(name))
    },
    async open(name) {
      const log = await storage.open(name)
      if (name.endsWith(suffix)) indexes.add(name)
      return log
    },
    async delete(name) {
      if (name.endsWith(suffix)) return deleteIndex(name)
      await deleteIndex(indexName(name))
      await storage.delete(name)
    },
    ...(storage.rename && {
      async rename(from, to) {
        await deleteIndex(indexName(from))
        await storage.rename!(from, to)
      },
    }),
    ...(storage.space && { space: () => storage.space!() }),
    isForeign: (name) => storage.isForeign?.(name) === true,
    close: () => storage.close(),
    [Symbol.asyncDispose]: () => storage.close(),
  }
}
