/** A voter in a process of its own, and the subscribers in that process. */
import assert from 'node:assert/strict'
import { setImmediate, setTimeout } from 'node:timers/promises'
import { type MemberOptions, openStore } from '@quorate/store'
import { eventually, readTask, serve } from '@quorate/testkit'
import { definitionOn, type Storage, upTo } from './definition.ts'
import { type ExampleTransport, transportOption } from './transports.ts'
import { type Usage, watchUsage } from './usage.ts'

export interface NodeTask extends Required<Pick<MemberOptions, 'id' | 'path' | 'peers'>> {
  readonly storage: Storage
  readonly tableCacheBytes?: number
  readonly example?: ExampleTransport | undefined
}

const { storage, example, ...options } = readTask() as NodeTask
const store = await openStore(definitionOn(storage), {
  ...options,
  ...(await transportOption(example, options.peers[options.id])),
  history: 'permanent',
  commandTimeoutMs: 60_000,
})
const perCommand = 1_000
let endUsage: () => Promise<Usage>
let term: number

const operations = {
  async lead(): Promise<void> {
    await eventually('this voter leads', async () => {
      await store.execute.get({ id: '' })
      await store.members.transferLeadership(options.id)
      return store.members.view().leaderId === options.id
    })
  },

  async begin(): Promise<void> {
    await store.execute.get({ id: '' })
    term = store.members.view().term
    globalThis.gc!()
    endUsage = watchUsage()
  },

  async end(): Promise<Usage> {
    assert.equal(store.members.view().term, term, 'no election happens')
    return endUsage()
  },

  /** @returns the offset */
  async fill({
    rows,
    version = 0,
    step = 1,
  }: {
    rows: number
    version?: number
    step?: number
  }): Promise<number> {
    for (let done = 0; done < rows; done += perCommand)
      await store.execute.setItems({
        from: done * step,
        count: Math.min(perCommand, rows - done),
        step,
        version,
      })
    return store.offset
  },

  /** Adds events, and units of the fleet. */
  async note(events: number): Promise<void> {
    for (const _ of upTo(events / perCommand))
      await store.execute.note({ id: 'notes', bytes: 50, count: perCommand })
    await store.execute.addUnits({ from: 0, count: perCommand })
  },

  /** Deletes rows, with one command in each turn of the event loop, and then writes the row -1. */
  async remove(rows: number): Promise<void> {
    const calls: Promise<void>[] = []
    for (let from = 0; from < rows; from += perCommand) {
      calls.push(store.execute.remove({ from, count: perCommand }))
      await setImmediate()
    }
    await Promise.all([...calls, store.execute.setItems({ from: -1, count: 1, version: 1 })])
  },

  /** Each subscriber resumes one record after the previous one, reads its rows, and keeps its change until all have theirs. */
  async resume(given: { subscribers: number; after: number; rows: number; apartMs?: number }): Promise<void> {
    const { subscribers, after, rows, apartMs = 0 } = given
    const resume = async (index: number): Promise<unknown> => {
      if (apartMs > 0) await setTimeout(index * apartMs)
      const changes = store.changes({ after: after + index })
      const { value: change } = await changes[Symbol.asyncIterator]().next()
      assert.deepEqual([change.reset, [...change.rows.items].length], [false, rows - index])
      return change
    }
    await Promise.all(upTo(subscribers).map(resume))
  },

  /** Each caller reads a hundred records. */
  async history({ callers, until }: { callers: number; until: number }): Promise<void> {
    const read = (): Promise<unknown[]> => Array.fromAsync(store.history({ after: until - 100, until }))
    for (const records of await Promise.all(upTo(callers).map(read))) assert.equal(records.length, 100)
  },

  /** Displaces the earlier states that the node keeps, so that a subscriber needs a rebuild. */
  forget: (): Promise<void> => store.execute.put({ id: 'filler', bytes: 70_000 }),
  snapshot: (): Promise<void> => store.snapshot(),
  close: (): Promise<void> => store.close(),
}

export type NodeOperations = typeof operations
serve(operations)
