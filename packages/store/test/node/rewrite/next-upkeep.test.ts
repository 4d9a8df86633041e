import t from 'tap'
import { nextUpkeep, type Upkeep, type UpkeepState } from '../../../src/node/rewrite/next-upkeep.ts'
import type { HistoryState } from '../../../src/protocol/history/history-state.ts'

const [nowMs, day] = [1_800_000_000_000, 86_400_000]
const generations = { current: { id: 1, position: 1 }, next: undefined, recent: 0, rewrittenAtMs: 0 }
const history: HistoryState = { id: 1, position: 1, phase: 'complete', start: 0, gaps: [], generations }
const index = { isNewest: true, storesTags: true, erasedBytes: 0, logBytes: 0, keptBytes: 0 }
const idle: UpkeepState = {
  history,
  purge: undefined,
  nowMs,
  purgeAfterMs: day,
  shedAboveBytes: Infinity,
  snapshotBytes: 0,
  isLastPurgeOver: true,
  index,
  canResume: false,
  rewriteIdleMs: 0,
  retagging: 'no',
}

const erased = (agoMs: number) => ({
  history: { ...history, erasure: { offset: 9, newest: 5, unpurgedSinceMs: nowMs - agoMs } },
})
const rewriting = (recent = 1) => {
  const next = { id: 2, position: 7, offset: 9, copied: 3, plan: 'of another version' }
  return { history: { ...history, generations: { ...generations, next, recent, rewrittenAtMs: nowMs } } }
}
const start = { position: 8, offset: 9, timeMs: nowMs }
const purging = { purge: { count: 1, last: start, next: start, ready: undefined } }
const bloated = { shedAboveBytes: 1_000, index: { ...index, logBytes: 10_000, keptBytes: 2_000 } }
const retagged = { history: { ...history, generations: { ...generations, current: { id: 2, position: 7 } } } }
const behind = { index: { ...index, isNewest: false } }

const table: readonly (readonly [string, Partial<UpkeepState>, Upkeep])[] = [
  ['nothing is due', {}, 'wait'],
  ['an erasure is recent', erased(day - 1), 'wait'],
  ['an erasure has waited', erased(day), 'begin-purge'],
  ['an erasure has a time far ahead', erased(-day), 'begin-purge'],
  ['erasures fill the memory', { ...erased(0), index: { ...index, erasedBytes: 2 ** 25 } }, 'begin-purge'],
  ['a purge is due without an index', { ...erased(day), index: undefined }, 'begin-purge'],
  ['a purge has begun', { ...erased(day), ...purging }, 'purge'],
  ['a purge has begun, and the index is behind', { ...purging, ...behind }, 'wait'],
  [
    'a purge has begun during a rewrite of this version',
    { ...purging, ...rewriting(), canResume: true },
    'resume',
  ],
  ['a purge has begun during a rewrite of another version', { ...purging, ...rewriting() }, 'purge'],
  ['a purge and new tags are due', { ...purging, retagging: 'maybe' }, 'purge'],
  ['the history stores no tags', { index: { ...index, storesTags: false } }, 'convert'],
  [
    'it stores none, and a purge has begun',
    { ...purging, index: { ...index, storesTags: false } },
    'convert',
  ],
  ['events may lack tags', { retagging: 'maybe' }, 'retag'],
  ['events may lack tags, and the index is behind', { retagging: 'maybe', ...behind }, 'wait'],
  ['a rewrite of this version is open', { ...rewriting(), canResume: true, rewriteIdleMs: day }, 'resume'],
  ['a rewrite of another version has just advanced', { ...rewriting(), rewriteIdleMs: 1_999 }, 'wait'],
  ['a rewrite of another version has stopped', { ...rewriting(), rewriteIdleMs: 2_000 }, 'abandon'],
  ['it is the tenth in a row', { ...rewriting(10), rewriteIdleMs: 59_999 }, 'wait'],
  [
    'it is the tenth in a row, and a minute has passed',
    { ...rewriting(10), rewriteIdleMs: 60_000 },
    'abandon',
  ],
  [
    'it has stopped, and this version may have tags to add',
    { ...rewriting(), rewriteIdleMs: day, retagging: 'maybe' },
    'retag',
  ],
  [
    'it has stopped, and this version has none to add',
    { ...rewriting(), rewriteIdleMs: day, retagging: 'found-nothing' },
    'abandon',
  ],
  ['old writes outweigh the events', bloated, 'shed'],
  ['they do, and shedding is off', { ...bloated, shedAboveBytes: Infinity }, 'wait'],
  ['they do, but not the snapshot', { ...bloated, snapshotBytes: 8_000 }, 'wait'],
  ['they do, and a member is still purging', { ...bloated, isLastPurgeOver: false }, 'wait'],
  ['they do, and a rewrite is open', { ...bloated, ...rewriting() }, 'wait'],
  ['a change of tags has left a copy', { ...retagged, shedAboveBytes: 1_000 }, 'shed'],
]

for (const [name, state, step] of table)
  t.test(`${name}: ${step}`, async (t) => t.equal(nextUpkeep({ ...idle, ...state }), step))
