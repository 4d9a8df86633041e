import { hash } from 'node:crypto'
import type { Query } from '../../protocol/history/query.ts'
import type { Outline } from '../../schema/codecs/shape.ts'
import type { Uses } from '../../schema/definition/parts.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import { type Taggers, tagsVersionOf } from '../../state-machine/events/taggers.ts'
import type { CheckpointName } from './checkpoints.ts'
import type { Projection } from './projection.ts'

/** Everything that decides the tables of a projection. */
export interface ProjectionCode {
  readonly projection: Projection<Uses>
  readonly outline: Outline
  readonly query: Query
  readonly after: number
  readonly catalog: EventCatalog
  readonly taggers: Taggers
}

/** Without the options `rebuildOn` and `unknown`, the fingerprint is the one that release 0.4 stored. */
export function checkpointNameOf({
  projection,
  outline,
  query,
  after,
  catalog,
  taggers,
}: ProjectionCode): CheckpointName {
  const { version = 0, rebuildOn, unknown } = projection.options
  const typeIds = query.flatMap((filter) => filter.typeIds)
  const texts =
    rebuildOn === 'version'
      ? []
      : [handlersOf(projection).map(String), typeIds.map((id) => catalog.sourceOf(id))]
  const parts = [outline, query, after, version, ...texts, ...(unknown === 'skip' ? [unknown] : [])]
  const events = typeIds.map((id) => {
    const tagger = taggers.get(id) ?? ''
    return [rebuildOn === 'version' ? tagsVersionOf(tagger) : tagger, catalog.fieldsOf(id)]
  })
  return {
    fingerprint: hash('sha256', JSON.stringify(parts)),
    events: hash('sha256', JSON.stringify(events)),
  }
}

function handlersOf({ handlers }: Projection<Uses>): ((...args: never[]) => unknown)[] {
  return Object.values(handlers).filter((handler) => handler !== undefined)
}
