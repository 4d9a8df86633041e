import { slotsUsed } from '../schema/definition/plan.ts'
import type { Compiled } from './apply/compiled.ts'
import { RowMap } from './image/row-map.ts'
import type { State } from './image/state.ts'

/**
 * Lets a node fold many records without maintaining indexes, and build them in bulk afterwards. The methods that build work in
 * short steps, and leave the state the same object.
 */
export class PostponedIndexes {
  /** The slots that the `changes` of events use. A fold may read their indexes. */
  readonly #usedByEvents: ReadonlySet<number>

  constructor({ plan }: Compiled) {
    const used = plan.slots.flatMap(({ part, scope }) =>
      part.kind === 'event' ? [...slotsUsed(scope, part.uses)] : [],
    )
    this.#usedByEvents = new Set(used.map(({ index }) => index))
  }

  /** The same state, without the indexes that no fold reads. */
  postpone(state: State): State {
    const images = state.images.map((image, slot) =>
      image instanceof RowMap && !this.#usedByEvents.has(slot) ? image.withoutIndexes() : image,
    )
    return state.withImages(images)
  }

  areMissing({ images }: State): boolean {
    return images.some((image) => image instanceof RowMap && image.lacksIndexes)
  }

  /** Builds the missing indexes that a fold may read. */
  *buildForFolds({ images }: State): Generator<void, void, undefined> {
    for (const slot of this.#usedByEvents) yield* build(images[slot])
  }

  *buildAll({ images }: State): Generator<void, void, undefined> {
    for (const image of images) yield* build(image)
  }
}

function build(image: unknown): Iterable<void, void, undefined> {
  return image instanceof RowMap ? image.buildIndexes() : []
}
