/**
 * Follows topics by name, although the store keys topics and partitions by id.
 *
 * One stream of changes selects the topics by name, and the partitions of the ids that the client knows. A change that has
 * a topic with another id lacks that topic's partitions, so it is never yielded: the client requests it again with the new id.
 * The last offset stays valid for the wider selection, because the topic had no partitions then.
 */
import { errorCode } from '@quorate/base'
import type { StoreClient } from '@quorate/store'
import { StoreError } from '@quorate/store/core'
import type { Controller } from '../definition.ts'
import { topicNameFault } from '../topic-name.ts'
import {
  type NamesById,
  type RowsChange,
  topicsAfter,
  type TopicsChange,
  topicsChange,
} from './topics-change.ts'

/** As many as one command may name. */
const maxTopics = 1_000

const none: NamesById = new Map()

/**
 * Yields the changes of the named topics and their partitions, from any node of a running cluster.
 *
 *     for await (const { topics, partitions } of followTopics(client, ['orders'])) route(topics, partitions)
 *
 * The first change is a reset, as is one after too long an absence or a restore. Each change leads to a state that the
 * cluster has had, and may combine several commits. Offsets never go back when the client moves to another node. A topic
 * need not exist: the client follows the name through creations and deletions.
 *
 * With ACLs, the principal needs `describe` on each named topic, for as long as it follows them.
 *
 * @param client - from `connectStore(controller, { peers })`
 * @param names - 1 to 1,000 topic names
 * @param options - `signal` ends the iteration, without an error
 * @throws STORE_QUERY_INVALID, STORE_NOT_AUTHORIZED, and what `client.changes` throws
 */
export async function* followTopics(
  client: Pick<StoreClient<Controller>, 'changes'>,
  names: readonly string[],
  options: { readonly signal?: AbortSignal } = {},
): AsyncGenerator<TopicsChange, void, undefined> {
  const followed = validNames(names)
  const byName = followed.map((name) => ({ table: 'topics', where: { name } }) as const)
  const { signal } = options
  const changes = (topics: NamesById, after?: number) => {
    const byId = Array.from(topics.keys(), (id) => ({ table: 'partitions', prefix: [id] }) as const)
    return client.changes({ tables: [...byName, ...byId], after, signal })
  }

  /** The offset and the topics of the last complete change. */
  let offset: number | undefined
  let known = none
  /** The topics whose partitions the stream selects. */
  let selected = none
  /** Whether `selected` was read after a refusal, and no change has come since. */
  let isRetry = false
  for (;;) {
    if (signal?.aborted === true) return
    try {
      for await (const change of changes(selected, offset)) {
        isRetry = false
        const topics = topicsAfter(known, change)
        if (includes(selected, topics)) {
          const result = topicsChange(followed, known, topics, change)
          known = topics
          offset = change.offset
          if (result.topics.length + result.partitions.length > 0) yield result
        }
        if (haveSameIds(selected, topics)) continue
        selected = topics
        break
      }
    } catch (error) {
      if (errorCode(error) !== 'STORE_NOT_AUTHORIZED' || selected.size === 0) throw error
      // A node also refuses an id that it does not know: the topic was deleted, or the node lags. A request for the names alone
      // makes the node catch up, and fails only if a right is missing.
      const current = await topicsOf(changes(none))
      if (isRetry && haveSameIds(selected, current)) throw error
      selected = current
      isRetry = true
    }
  }
}

/** The topics in the reset that begins a stream; none if the stream was aborted. */
async function topicsOf(changes: AsyncIterable<RowsChange>): Promise<NamesById> {
  for await (const change of changes) return topicsAfter(none, change)
  return none
}

function includes(all: NamesById, some: NamesById): boolean {
  return Array.from(some.keys()).every((topicId) => all.has(topicId))
}

function haveSameIds(a: NamesById, b: NamesById): boolean {
  return a.size === b.size && includes(a, b)
}

function validNames(names: readonly string[]): readonly string[] {
  if (!Array.isArray(names) || names.some((name) => typeof name !== 'string'))
    throw new TypeError('followTopics: `names` must be an array of strings')
  const distinct = [...new Set<string>(names)]
  const fault =
    distinct.length === 0 || distinct.length > maxTopics
      ? `expected 1 to ${maxTopics} topic names, but got ${distinct.length}`
      : distinct.map(topicNameFault).find((found) => found !== undefined)
  if (fault !== undefined) throw new StoreError('STORE_QUERY_INVALID', `followTopics: ${fault}`)
  return distinct
}
