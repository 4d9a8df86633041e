/** Closes resources in reverse order of registration, each once. */
export interface Closers {
  /** Registers `resource` and returns it. */
  add<Resource extends { close(): Promise<void> }>(resource: Resource): Resource
  /** Closes all resources, even if some fail. @throws the first failure, after the others are closed */
  closeAll(): Promise<void>
}

/** An empty {@link Closers}. */
export function closers(): Closers {
  const opened: { close(): Promise<void> }[] = []
  return {
    add(resource) {
      opened.push(resource)
      return resource
    },
    async closeAll() {
      const failures: unknown[] = []
      for (const resource of opened.splice(0).toReversed()) {
        await resource.close().catch((error: unknown) => failures.push(error))
      }
      if (failures.length > 0) throw failures[0]
    },
  }
}
