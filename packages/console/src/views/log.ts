import { errorCode } from '@quorate/base'
import { type Controller, controller, foldRecords, fromStoreRecord } from '@quorate/controller'
import { ConsoleError, onCluster, pageSize, wholeNumber } from '@quorate/monitor/internal'
import type { PastRecord } from '@quorate/store'
import { z } from 'zod'
import { fieldsOf } from '../metadata/fields.ts'
import type { DiffPage, LogPage } from '../pages.ts'
import { pageOf, type Sources, view } from './view.ts'

/** The log has every topic, ACL, user name, quota and config. */
const needs = () => [onCluster('describe'), onCluster('describeConfigs')]

export const log = view({
  query: z.strictObject({ until: wholeNumber.optional() }),
  needs,
  async read({ until = Infinity }, sources): Promise<LogPage> {
    const { image, offset: end } = sources.store
    const { start, past } = await readPage(sources, Math.min(until, end))
    const created = new Map(
      past.flatMap(({ record }) =>
        record.type === 'topics' && 'set' in record ? [[record.set.topicId, record.set.name]] : [],
      ),
    )
    const nameOf = (topicId: string) => image.topics.get(topicId)?.name ?? created.get(topicId)
    const rows = past.map(({ offset, timeMs, record }) => {
      // The console cannot know which fields of an application are secret.
      if (!Object.hasOwn(controller, record.type)) return { offset, timeMs, type: record.type, fields: [] }
      const { type, ...row } = fromStoreRecord(record)
      return { offset, timeMs, type, fields: fieldsOf(record.type, row, nameOf) }
    })
    return { start, end, rows: rows.toReversed() }
  },
})

export const diff = view({
  query: z.strictObject({
    from: wholeNumber.optional(),
    to: wholeNumber.optional(),
    after: wholeNumber.default(0),
  }),
  needs,
  async read({ from, to, after }, { store, images, comparisons }): Promise<DiffPage> {
    const range = { start: await images.firstImage(), end: store.offset }
    if (from === undefined || to === undefined) return { ...range, isPending: false, result: null }
    if (from < range.start || to < from || to > range.end)
      throw new ConsoleError(
        'CONSOLE_QUERY_INVALID',
        `Cannot compare offset ${from} with ${to}. Choose two offsets from ${range.start} to ${range.end}, the smaller one first.`,
      )
    assertFoldable(store)
    const compared = await comparisons.between(from, to)
    if (compared === undefined) return { ...range, isPending: true, result: null }
    const { rows, total } = compared
    return { ...range, isPending: false, result: { ...pageOf(rows, after, total > rows.length), total } }
  },
})

function assertFoldable({ image }: Sources['store']): void {
  try {
    foldRecords(image, [])
  } catch (cause) {
    const message =
      "Cannot compare offsets: the store also has an application's records, which the console cannot fold."
    throw new ConsoleError('CONSOLE_QUERY_INVALID', message, { cause })
  }
}

async function readPage({ store, images }: Sources, until: number) {
  const start = await images.logStart()
  const past: PastRecord<Controller>[] = []
  try {
    for await (const one of store.history({ after: Math.max(start, until - pageSize), until })) past.push(one)
  } catch (cause) {
    if (errorCode(cause) !== 'STORE_HISTORY_GONE') throw cause
    throw new ConsoleError('CONSOLE_UNAVAILABLE', 'The log was compacted during the request. Retry.', {
      cause,
    })
  }
  return { start, past }
}
