// A history whose events follow from their offsets, so that any process can tell a wrong answer.
import { errorCode } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import { z } from 'zod'
import type { IndexTuning } from '../../src/event-index/storage.ts'
import { command, event, openStore, projection, type Store, value } from '../../src/index.ts'
import { DiskFiles } from '../../src/sorted-files/disk-files.ts'
import { inside } from '../support/inside.ts'

const eventsPerWrite = 20
const shares = { most: 0.95, half: 0.5, few: 0.02, none: 0 }
const streams = 150
const items: { type: 'A' | 'B'; tags: string[] }[] = []

function itemAt(offset: number) {
  const random = items[offset] ? undefined : seededRandom(offset)
  return (items[offset] ??= {
    type: random!.chance(0.9) ? 'A' : 'B',
    tags: [
      ...Object.entries(shares).flatMap(([tag, share]) => (random!.chance(share) ? [tag] : [])),
      `stream ${random!.upTo(streams)}`,
    ],
  })
}

const fields = { number: z.int(), tags: z.array(z.string()) }
const [A, B] = [1, 2].map((id) => event(id, fields, { tags: ({ tags }) => tags, tagsVersion: 1 }))
const write = command({ A: A!, B: B! }, { after: z.int() }, (tx, { after }) => {
  for (let number = after + 1; number <= after + eventsPerWrite; number++)
    tx[itemAt(number).type]({ number, tags: itemAt(number).tags })
  return after
})
const definition = { A: A!, B: B!, write, check: command({}, {}, () => 'held') }
type History = Store<typeof definition>

const sums = projection(
  'sums',
  { B: B! },
  { sum: value(1, z.int(), 0) },
  { B: (tx, { data }) => tx.sum.set(tx.sum.get() + data.number) },
  { version: 1, rebuildOn: 'version' },
)

/** Small files and few hash values, for every index that this process opens. */
export function tune(tuning: Partial<IndexTuning> = {}) {
  const small = { postingsPerFile: 150, segmentBytes: 4_096, cacheBytes: 2_048, hashBits: 4 }
  Object.assign(DiskFiles.prototype, { tuning: { ...small, ...tuning } })
}

export const openHistory = (path: string, options = {}) =>
  openStore(definition, { path, history: 'permanent', commandTimeoutMs: 60_000, ...options })

export const writeNext = (store: History) =>
  store.execute.write({ after: store.offset }, { idempotencyKey: `${store.offset}` })

/** A flush otherwise waits for a second, or for megabytes. */
export function flush(store: object): Promise<void> {
  const { indexer } = inside(store).eventHistory
  return indexer.flush(indexer.index)
}

/** Runs random queries, conditions and retries. @returns those with a wrong answer */
export async function wrongAnswers(store: History, random: SeededRandom, rounds: number) {
  const [wrong, end] = [[] as unknown[], store.offset]
  const tagsOf = () => [
    ...random.shuffled(Object.keys(shares)).slice(0, random.upTo(2)),
    ...(random.chance(0.6) ? [`stream ${random.upTo(streams + 20)}`] : []),
  ]
  for (let round = 0; round < rounds; round++) {
    const anyOf = Array.from({ length: 1 + random.upTo(2) }, () => ({
      tags: tagsOf(),
      types: random.pick([undefined, ['A'], ['B'], ['B', 'A']] as const),
    }))
    const after = random.pick([0, random.upTo(end), Math.max(0, end - random.upTo(50))])
    const later = Array.from({ length: end - after }, (_, index) => after + 1 + index).filter((offset) => {
      const { type, tags } = itemAt(offset)
      return anyOf.some(
        (one) => one.tags.every((tag) => tags.includes(tag)) && (one.types?.includes(type as never) ?? true),
      )
    })
    const range = {
      until: random.pick([end, random.upTo(end)]),
      backwards: random.chance(0.5),
      limit: random.pick([1, 70, 600]),
    }
    const inRange = later.filter((offset) => offset <= range.until)
    const due = (range.backwards ? inRange.toReversed() : inRange).slice(0, range.limit)
    const found = await Array.fromAsync(
      store.events({ anyOf, after, ...range }),
      ({ offset, data }) => offset === data.number && offset,
    )
    if (found.join() !== due.join()) wrong.push({ anyOf, after, range, found, due })
    const outcome = await store.execute.check({}, { unchanged: { anyOf, after } }).catch(errorCode)
    if (outcome !== (later.length === 0 ? 'held' : 'STORE_CONDITION_FAILED'))
      wrong.push({ anyOf, after, outcome })
    if (end === 0) continue
    const retried = eventsPerWrite * random.upTo(end / eventsPerWrite)
    const result = await store.execute.write({ after: retried }, { idempotencyKey: `${retried}` })
    if (result !== retried || store.offset !== end) wrong.push({ retried, result, offset: store.offset })
  }
  return wrong
}

/** Builds or resumes a projection, and saves its checkpoint. @returns its error */
export async function projectionError(store: History) {
  const view = await store.project(sums)
  let error = (await view.reached(store.offset)).sum
  for (let offset = 1; offset <= store.offset; offset++) if (itemAt(offset).type === 'B') error -= offset
  await view.close()
  return error
}
