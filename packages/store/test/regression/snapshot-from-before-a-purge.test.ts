import { silentLogger } from '@quorate/base'
import { manualClock, seededRandom } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { IndexFollower } from '../../src/event-index/index-follower.ts'
import type { IndexStorage } from '../../src/event-index/storage.ts'
import { currentGeneration, type HistoryState } from '../../src/protocol/history/history-state.ts'
import type { Marked } from '../../src/protocol/history/purge-state.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import { people } from '../support/people.ts'

const history: HistoryState = { id: 1, position: 1, phase: 'complete', start: 0, gaps: [] }
const inSnapshot: Marked = { history, purge: undefined }
const emptyStorage: IndexStorage = {
  get: () => undefined,
  getMany: async (keys) => keys.map(() => undefined),
  write: async () => undefined,
  close: async () => undefined,
}

/**
 * Starts the index of a member that has loaded a snapshot, and whose log lacks the generation that the snapshot names.
 *
 * @param committed - what the member has applied once it has caught up
 * @returns the code with which its reads fail, and the codes of the errors that it has logged
 */
async function indexAfterSnapshot(
  t: Test,
  committed: Marked,
): Promise<{ failure: string | undefined; logged: string[] }> {
  const clock = manualClock()
  const logged = new Set<string>()
  const catalog = engineOf(people).events
  let applied = inSnapshot
  const follower = new IndexFollower({
    ordering: {
      members: {} as Any,
      async *read() {},
      confirm: async () => void (applied = committed),
    },
    applied: () => ({ ...applied, id: 9, offset: 9 }),
    place: { open: async () => emptyStorage },
    slot: 0,
    catalog,
    taggers: catalog.taggers,
    recordedNames: () => new Map(),
    isWanted: () => true,
    nextTarget: currentGeneration,
    isInBackground: () => false,
    onChange() {},
    onComplete() {},
    onRebuild() {},
    clock,
    random: seededRandom(1),
    logger: { ...silentLogger, error: ({ code }: Any) => void logged.add(code) },
  })
  t.teardown(() => follower.close())
  follower.start()
  await clock.advance(1_000)
  return { failure: follower.failure?.code, logged: [...logged] }
}

t.test('a member with a snapshot from before a purge does not call its history incomplete', async (t) => {
  const mark = { position: 10, offset: 9, timeMs: 0 }
  const purge = { count: 1, last: mark, next: mark, ready: undefined }
  t.strictSame(await indexAfterSnapshot(t, { history, purge }), { failure: undefined, logged: [] })
})

t.test('a member that catches up and finds no purge reports its incomplete history', async (t) => {
  const code = 'STORE_HISTORY_INCOMPLETE'
  t.strictSame(await indexAfterSnapshot(t, inSnapshot), { failure: code, logged: [code] })
})
