import { errorCode } from '@quorate/base'
import type { Asker, ConsumerInfo } from '@quorate/store'
import {
  clusterProblems,
  inspectEvents,
  jsonOfEvent,
  type MonitoredStore,
  printedKey,
} from '@quorate/store/internal'
import { z } from 'zod'
import { joinAddress } from '../http/address.ts'
import { ConsoleError } from '../web/errors.ts'
import { pageSize, prepareView, type View, wholeNumber } from '../web/view.ts'
import { onCluster, type Viewer } from '../web/viewer.ts'
import type { ConsolePages } from '../web/web-console.ts'
import { action, consumerActions, isStuck, offered, storeActions } from './actions.ts'
import type { EventRow, Pages } from './pages.ts'
import { problemRows } from './problem-rows.ts'

interface Sources {
  readonly store: MonitoredStore
  /** The listener is bound to loopback, so only this machine can reach it. */
  readonly isLocal: boolean
  readonly closing: AbortSignal
}

const maxTextLength = 1_000
const maxConsumers = 200
/** Each takes a request to the leader. */
const maxMessages = 20
const text = z.string().min(1).max(2_000)
const hiddenMessage = 'Its message can quote data, so it needs a login.'

/** The store authorizes rows and events by its own rules, so their views need nothing here. */
function view<Data, Query>(definition: Omit<View<Sources, Data, Query>, 'isFiltered'>): View<Sources, Data> {
  return {
    ...definition,
    isFiltered: true,
    read: async (...given: Parameters<typeof definition.read>) => {
      try {
        return await definition.read(...given)
      } catch (error) {
        throw explained(error)
      }
    },
  }
}

/** The pages below `/api/`. */
export const views: { readonly [Name in keyof Pages]: View<Sources, Pages[Name]> } = {
  overview: view({
    query: z.object({}),
    needs: () => [onCluster('describe')],
    async read(_, sources, viewer) {
      const status = await sources.store.status()
      const problems = problemRows(clusterProblems([status])).map((row) =>
        seesData(sources, viewer) ? row : Object.assign(row, { message: hiddenMessage }),
      )
      // The status of a member has its messages too.
      const members = status.members.map((member) => Object.assign(member, { status: undefined }))
      const actions = offered(sources.store, storeActions(status, sources.store.address))
      return { ...status, members, problems, actions }
    },
  }),
  tables: view({
    query: z.object({}),
    needs: () => [onCluster('describe')],
    read: async (_, { store }, viewer) => ({ tables: await store.reads(askerOf(viewer)).tables() }),
  }),
  rows: view({
    query: z.object({
      table: text,
      projection: text.optional(),
      search: text.optional(),
      after: printedKey.optional(),
    }),
    needs: () => [],
    async read({ table, projection, search, after }, sources, viewer) {
      const [{ store }, key] = [sources, search === undefined ? [] : [search]]
      const request = { table, projection, key, after, limit: pageSize, allowStale: true }
      const { offset, fields, rows, hasMore, next } = await store
        .reads(dataAsker(sources, viewer))
        .rows(request)
      return {
        offset,
        fields,
        rows: rows.map((row) =>
          fields.map((field) => (Object.hasOwn(row, field) ? preview(row[field]) : '')),
        ),
        next: next === undefined ? null : JSON.stringify(next),
        isPartial: hasMore && next === undefined,
        actions: offered(
          store,
          rows.length === 0
            ? []
            : [
                action(
                  'Print these rows',
                  'store rows',
                  { projection, key, after: after && JSON.stringify(after), ...printing(rows.length, store) },
                  table,
                ),
              ],
        ),
      }
    },
  }),
  events: view({
    query: z.object({ tag: text.optional(), type: text.optional(), until: wholeNumber.optional() }),
    needs: () => [],
    async read({ tag, type, until }, sources, viewer) {
      const { store, closing: signal } = sources
      const query = { ...(tag && { tags: [tag] }), ...(type && { types: [type] }), untilOffset: until }
      const options = {
        ...query,
        backwards: true,
        limit: pageSize + 1,
        allowStale: true,
        signal,
        onStart: () => undefined,
      }
      const all: EventRow[] = []
      for await (const event of inspectEvents(store.events(dataAsker(sources, viewer)), options)) {
        const { offset, tags, data, metadata } = jsonOfEvent(event)
        const shown = {
          data: preview(data),
          metadata: Object.keys(event.metadata).length > 0 ? preview(metadata) : '',
        }
        all.push({ offset, timeMs: event.timeMs, type: event.type, tags, ...shown })
      }
      const events = all.slice(0, pageSize)
      const oldest = events.at(-1)
      return {
        events,
        older: all[pageSize]?.offset ?? null,
        actions: offered(
          store,
          oldest === undefined
            ? []
            : [
                action('Print these events', 'events', {
                  tag,
                  type,
                  after: oldest.offset - 1,
                  ...printing(events.length, store),
                }),
              ],
        ),
      }
    },
  }),
  consumers: view({
    query: z.object({ search: text.optional() }),
    needs: () => [onCluster('describe')],
    async read({ search = '' }, sources, viewer) {
      const { store } = sources
      if (store.isLoading())
        throw new ConsoleError('CONSOLE_UNAVAILABLE', 'This node has not loaded the store yet.')
      const all = (await store.consumers()).filter(({ name }) =>
        name.toLowerCase().includes(search.toLowerCase()),
      )
      let messagesLeft = seesData(sources, viewer) && store.isReady() ? maxMessages : 0
      const completed = (consumer: ConsumerInfo): ConsumerInfo | Promise<ConsumerInfo> =>
        consumer.failure !== undefined && messagesLeft-- > 0
          ? store.withMessage(consumer, askerOf(viewer))
          : consumer
      const shown = await Promise.all(all.slice(0, maxConsumers).map(async (consumer) => completed(consumer)))
      const consumers = shown.map((consumer) => {
        // The tags of its query can name a person, so they stay out.
        const { name, state, nodeId, position, lagMs, pending, parked, failure } = consumer
        const actions = offered(store, consumerActions(consumer, store.address))
        return {
          name,
          state,
          isStuck: isStuck(consumer),
          nodeId,
          position,
          lagMs,
          pending,
          parked: parked.length,
          failure,
          actions,
        }
      })
      return { consumers, total: all.length }
    },
  }),
}

/** The pages of a store's console. */
export function storePages(sources: Sources): ConsolePages {
  return {
    nodeId: () => sources.store.nodeId,
    prepare: (url, viewer) => prepareView(views, url, viewer, sources),
    hidesQueries: true,
  }
}

/** The flags with which a command prints what a page shows. Like the page, it needs no leader. */
function printing(limit: number, { address }: MonitoredStore) {
  return { limit, 'allow-stale': true, bootstrap: address }
}

function seesData({ isLocal }: Sources, { principal }: Viewer): boolean {
  return principal !== undefined || isLocal
}

/** Undefined without a login, which only a store without `authorization` admits. */
function askerOf({ principal, host }: Viewer): Asker | undefined {
  return principal === undefined ? undefined : { principal, remoteAddress: joinAddress({ host, port: 0 }) }
}

/** @throws CONSOLE_FORBIDDEN */
function dataAsker(sources: Sources, viewer: Viewer): Asker | undefined {
  if (seesData(sources, viewer)) return askerOf(viewer)
  const message =
    'Other machines can reach this listener, so rows and events need a login. Give openMonitor the option "tls".'
  throw new ConsoleError('CONSOLE_FORBIDDEN', message)
}

function preview(value: unknown): string {
  const json = JSON.stringify(value)
  return json.length > maxTextLength ? `${json.slice(0, maxTextLength)}…` : json
}

const consoleCodes: Readonly<Record<string, ConsoleError['code']>> = {
  STORE_NOT_AUTHORIZED: 'CONSOLE_FORBIDDEN',
  STORE_QUERY_INVALID: 'CONSOLE_QUERY_INVALID',
  STORE_TABLE_UNKNOWN: 'CONSOLE_NOT_FOUND',
}

/** An error of the store is expected, and the page shows it. */
function explained(error: unknown): unknown {
  const code = errorCode(error)
  if (code === undefined || !/^(?:STORE_|NODE_NOT_READY$)/.test(code)) return error
  return new ConsoleError(
    consoleCodes[code] ?? 'CONSOLE_UNAVAILABLE',
    `${code}: ${(error as Error).message}`,
    { cause: error },
  )
}
