import { errorCode } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import type { Change, ChangesOptions } from '../../node/watch/change.ts'
import type { ChangeReader, Following } from '../../node/watch/following.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import type { NodeSuccession } from './node-succession.ts'

/** `Store.changes`, on one node after the other. Each later node begins with a reset. */
export async function* continuedChanges<D extends Definition>(
  nodes: NodeSuccession<D>,
  options: ChangesOptions,
): AsyncGenerator<Change<D>, void, undefined> {
  const { after: _, ...fromStart } = options
  for (let given = options; ; given = fromStart) {
    const node = nodes.current ?? (await nodes.caughtUp(options.signal))
    if (node === undefined) return
    yield* node.changes(given)
    if (!nodes.wasReset(node)) return
  }
}

/** `Store.follow`, on one node after the other. A reader's last call on one node settles before its first on the next. */
export function continuedFollowing<D extends Definition>(
  nodes: NodeSuccession<D>,
  given: readonly ChangeReader<D>[],
  options: ChangesOptions,
): Following {
  const stop = new AbortController()
  const signal = AbortSignal.any([stop.signal, options.signal ?? stop.signal])
  const { after: _, ...fromStart } = { ...options, signal }
  let node = nodes.shown
  // During a reset, this only validates the readers.
  const isLate = nodes.wasReset(node)
  let chain = node.follow(given, { ...options, signal: isLate ? AbortSignal.abort() : signal })
  const readers = given.map((reader) => ({ name: reader.name, read: reader.read.bind(reader) }))
  let replaced = Promise.withResolvers<boolean>()

  const run = async (): Promise<void> => {
    for (let isFirst = true; await nodes.untilReset(node, signal); isFirst = false) {
      await chain.close()
      const next = await nodes.caughtUp(signal)
      if (next === undefined) break
      node = next
      chain = next.follow(readers, isLate && isFirst ? { ...options, signal } : fromStart)
      replaced.resolve(true)
      replaced = Promise.withResolvers<boolean>()
    }
    replaced.resolve(false)
  }
  const running = run()
  const close = async (): Promise<void> => {
    stop.abort()
    await running
    await chain.close()
  }
  return {
    close,
    [Symbol.asyncDispose]: close,
    async reached(offset, waiting = {}) {
      for (;;) {
        const { promise } = replaced
        try {
          return await chain.reached(offset, waiting)
        } catch (error) {
          const hasEnded = errorCode(error) === 'STORE_CLOSED'
          if (!hasEnded || !(await raceSignal(promise, waiting.signal))) throw error
        }
      }
    },
  }
}
