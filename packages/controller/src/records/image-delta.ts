import { type Image, type RowChanges, type StateMachine, stateMachineOf } from '@quorate/store/core'
import { type Controller, controller } from '../definition.ts'

/** The cluster's metadata at one offset: `topics`, `partitions`, `brokers`, `configs` and the other tables. Immutable. */
export type ControllerImage = Image<Controller>

/**
 * The difference between two images. Each table (`topics`, `partitions`, `brokers`, `configs`, ...) yields
 * `{ key, before, after }` for its changed rows, and can be iterated any number of times. A row that was created and
 * deleted between the two images does not appear.
 */
export interface ImageDelta extends RowChanges<Controller> {
  /** The number of records in the older image. */
  readonly fromOffset: number
  /** The number of records in `image`. */
  readonly offset: number
  /** The newer image. */
  readonly image: ControllerImage
}

let compiled: StateMachine<Controller> | undefined

/** Compiled on first use, so that importing the package stays cheap. */
export function controllerMachine(): StateMachine<Controller> {
  return (compiled ??= stateMachineOf<Controller>(controller))
}

/** Returns the image before the first record, always the same object. */
export function emptyImage(): ControllerImage {
  return controllerMachine().empty
}

/**
 * Returns the number of records that were folded into an image.
 *
 * @throws TypeError if `image` is not a controller's image
 */
export function imageOffset(image: ControllerImage): number {
  return controllerMachine().offsetOf(image)
}

/**
 * Returns the delta between two images. If one was folded from the other, iterating it costs the size of the change. The images may
 * also have an application's tables, whose changes `stateMachineOf(definition).changes` lists.
 *
 * @throws TypeError if an argument is not a controller's image
 */
export function deltaBetween(older: ControllerImage, image: ControllerImage): ImageDelta {
  const machine = controllerMachine()
  const delta: Record<string, unknown> = { fromOffset: imageOffset(older), offset: imageOffset(image), image }
  for (const name of tableNames) {
    delta[name] = { [Symbol.iterator]: () => machine.changes(older, image)[name][Symbol.iterator]() }
  }
  return delta as unknown as ImageDelta
}

const tableNames = Object.entries(controller)
  .filter(([, { kind }]) => kind === 'table')
  .map(([name]) => name as keyof RowChanges<Controller>)
