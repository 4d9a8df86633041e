import { type PlantedBug, storeBug } from '../planted-bug.ts'

/** Bugs in the permanent history, in subscriptions, and in conditions and idempotency keys. */
export const eventBugs: readonly PlantedBug[] = [
  storeBug(
    'compacts the log of a permanent history',
    'node/event-history.ts',
    'Math.max(history.position, purge?.ready?.keptFrom ?? 0)',
    'undefined',
  ),
  storeBug(
    'indexes the start of a transaction whose leader was lost',
    'event-index/log-cursor.ts',
    'if (!continues) {',
    'if (false) {',
  ),
  storeBug(
    'reads events from an index that is behind',
    'node/events/local-pages.ts',
    'const indexed = Math.min(end, indexer.offset)',
    'const indexed = indexer.offset < 0 ? -1 : end',
  ),
  storeBug(
    'lets a subscription skip the events that commit while it reads',
    'node/events/local-pages.ts',
    'return { entries, reached, end, generation, names',
    'return { entries, reached: request.waitMs > 0 ? end : reached, end, generation, names',
  ),
  storeBug(
    'lets a subscription repeat an event',
    'client/events/subscriptions/subscription-pages.ts',
    'this.#after = page.reached',
    'this.#after = page.reached - Number(page.entries.length > 1)',
  ),
  storeBug(
    'checks a condition against committed events only',
    'node/leader/condition-check.ts',
    'found ?? this.#uncommitted.find(query, after)',
    'found',
  ),
  storeBug(
    'fails a condition on an uncommitted event of another stream',
    'node/leader/condition-check.ts',
    'this.#uncommitted.find(query, after)',
    'this.#uncommitted.find([{ tags: [], typeIds: [] }], after)',
  ),
  storeBug(
    'forgets an idempotency key',
    'node/leader/call-checks.ts',
    'firstResult(index, checked.hashes, now) ??',
    '',
  ),
  storeBug(
    'serves events that may lack a tag of the query',
    'node/events/local-pages.ts',
    'Math.min(indexed, firstDoubt)',
    'indexed',
  ),
  storeBug(
    'lets a condition hold on a tag that the leader does not give',
    'node/leader/condition-check.ts',
    'if (typeId === undefined) return',
    'return',
  ),
  storeBug(
    'leaves the new tags out of a rewrite',
    'node/rewrite/copy-history.ts',
    'retagged(event, plan, catalog)',
    'event',
  ),
  storeBug(
    'keeps trusting the taggers whose tags a rewrite removed',
    'node/rewrite/rewrite-plan.ts',
    "if (how === 'add')\n",
    "if (how !== 'complete')\n",
  ),
  storeBug(
    'lets a caller vouch for tags that it found missing',
    'client/events/tags/tag-comparison.ts',
    'compared: this.isIncomplete(query, after) ? 0 : reached',
    'compared: reached',
  ),
  storeBug(
    'skips an event of an unknown type',
    'client/events/event-decoder.ts',
    "return unknown === 'skip'",
    'return true',
  ),
  storeBug(
    'lets a condition pass an event of a type that the leader does not know',
    'node/leader/condition-check.ts',
    'return tags !== undefined && !query',
    'return tags === undefined || !query',
  ),
  storeBug(
    'forgets the record ids that an upcast links',
    'protocol/history/type-registry.ts',
    'if (this.#links.size === 0) return query',
    'return query',
  ),
  {
    name: 'folds the old log with a narrower table when it joins',
    application: 'stores',
    edits: [
      {
        file: 'core/follower/skip-ahead.ts',
        find: 'if (!replica.maySkip) return',
        replace: 'return',
      },
    ],
  },
  storeBug(
    'executes an idempotency key again while it is in flight',
    'node/leader/call-checks.ts',
    'if (first !== pending && first?.isOver === false) return first.reply',
    '',
  ),
]
