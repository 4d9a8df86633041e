import { warningLogger } from '@quorate/base/internal'
import { ProjectionMachine } from '../features/projections/projection-machine.ts'
import type { Projection } from '../features/projections/projection.ts'
import { matches, parseQuery } from '../protocol/history/query.ts'
import type { EventMetadata, StoredEvent } from '../schema/definition/events.ts'
import type { Image, Uses } from '../schema/definition/parts.ts'
import type { EntityKey } from '../state-machine/entities/entity-key.ts'
import type { EntityPlan } from '../state-machine/entities/entity-plans.ts'
import type { EntitySource } from '../state-machine/entities/entity-reads.ts'
import type { EventCatalog } from '../state-machine/events/event-catalog.ts'

const noMetadata: EventMetadata = Object.freeze({})
const processWarnings = warningLogger(['STORE_ENTITY_NOT_PLAIN'])

/** Records of a test with one time and one metadata. */
export interface GivenBatch {
  readonly records: Uint8Array
  /** The offset before them. */
  readonly after: number
  readonly timeMs: number
  readonly metadata: EventMetadata
}

/** The events among the records of a test, as a history in memory. */
export class GivenEvents implements EntitySource {
  readonly #catalog: EventCatalog
  readonly #read: () => StoredEvent[]

  constructor(catalog: EventCatalog, batches: readonly GivenBatch[]) {
    this.#catalog = catalog
    this.#read = () =>
      batches.flatMap(({ records, after, timeMs, metadata }) =>
        catalog.written(records, after).map(({ offset, record }) => {
          const { type, data, tags } = catalog.decode(record)!
          return { offset, timeMs, type, data, tags, metadata }
        }),
      )
  }

  before(plan: EntityPlan, key: EntityKey): unknown {
    const result = this.#read()
      .filter((event) => event.offset > plan.after && plan.has(event, key.tags))
      .reduce((state, event) => plan.evolve(state, event, key), plan.initial)
    plan.warnOfInstances(result, processWarnings)
    return result
  }

  metadata(): EventMetadata {
    return noMetadata
  }

  project<Tables extends Uses>(projection: Projection<Tables>): Image<Tables> {
    const { name, handlers, options } = projection
    const types = Object.keys(handlers).filter((type) => handlers[type] !== undefined)
    const { query, after } = parseQuery(
      { types, tags: options.tags, after: options.after },
      this.#catalog,
      `projection ${name}`,
    )
    const isHandled = ({ offset, type, tags }: StoredEvent): boolean =>
      offset > after && matches(query[0]!, { typeId: this.#catalog.typeIdsOf(type)![0]!, tags })
    const machine = new ProjectionMachine(projection)
    const { engine } = machine
    const { state, failure } = machine.apply(engine.migrated(engine.empty), this.#read().filter(isHandled))
    if (failure !== undefined) throw failure.cause
    return engine.imageOf(state) as Image<Tables>
  }
}
