import assert from 'node:assert/strict'
import { errorCode } from '@quorate/base'
import { copyStore, type MemberOptions, openStore, type Store, type StoreOptions } from '@quorate/store'
import { definition } from '../store/definition.ts'

const callers = 16
const rows = 100_000

/** Where a store is kept for a while. */
export interface Place {
  readonly name: string
  readonly options: StoreOptions
  /** Voters that join it there. */
  readonly joining?: readonly MemberOptions[]
}

/**
 * Has a store of 100,000 rows go from the first place to the next, and so on, while commands are called without a pause.
 *
 * @returns for each move, the longest time in milliseconds that a caller had to wait for an answer
 * @throws if it has not one record and one row for each command that was answered
 */
export async function measureMoves([first, ...others]: readonly Place[]): Promise<readonly number[]> {
  let store: Store<typeof definition> = await openStore(definition, first!.options)
  for (let from = 0; from < rows; from += 1_000)
    await store.execute.writeRange({ from, to: from + 1_000, value: 'a value of some length' })
  let moved = Promise.withResolvers<void>()
  const state = { longestMs: 0, isOver: false, written: rows }
  const call = async (): Promise<void> => {
    const [startedMs, key] = [performance.now(), state.written++]
    for (let asked = store; !(await isAnswered(asked, key)); asked = store)
      if (asked === store) await moved.promise
    state.longestMs = Math.max(state.longestMs, performance.now() - startedMs)
  }
  const calling = Array.from({ length: callers }, async () => {
    while (!state.isOver) await call()
  })
  const longest: number[] = []
  const nodes = [store]
  for (const { options, joining = [] } of others) {
    state.longestMs = 0
    store = await copyStore(store, options)
    moved.resolve()
    moved = Promise.withResolvers()
    await call()
    for (const old of nodes.splice(0, Infinity, store)) await old.close()
    for (const member of joining) {
      nodes.push(await openStore(definition, member))
      await nodes.at(-1)!.members.join()
    }
    longest.push(state.longestMs)
  }
  state.isOver = true
  await Promise.all(calling)
  assert.deepEqual([store.offset, store.image.rows.size], [state.written, state.written])
  for (const node of nodes) await node.close()
  return longest
}

async function isAnswered(asked: Store<typeof definition>, key: number): Promise<boolean> {
  try {
    await asked.execute.set({ key, value: 'another' })
    return true
  } catch (error) {
    if (errorCode(error) === 'STORE_MOVED') return false
    throw error
  }
}
