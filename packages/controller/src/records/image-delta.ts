import { type Image, type RowChanges, type StateMachine, stateMachineOf } from '@quorate/store/core'
import { type Controller, controller } from '../definition.ts'
import { PartitionRows } from '../state/packed/partition-rows.ts'
import { TableDelta } from './table-delta.ts'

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
  const delta: Record<string, unknown> = { ...unchangedDelta }
  delta['fromOffset'] = imageOffset(older)
  delta['offset'] = imageOffset(image)
  delta['image'] = image
  for (const name of tableNames) {
    // Another version of the definition may have the table under another name.
    const table = image[name]
    if (table === undefined || table !== older[name]) delta[name] = tableDelta(name, older, image)
  }
  return delta as unknown as ImageDelta
}

type TableName = keyof RowChanges<Controller>

function tableDelta(name: TableName, older: ControllerImage, image: ControllerImage): Iterable<unknown> {
  // Most records change a partition, and `changes` would visit every table.
  if (name === 'partitions') {
    const before = older.partitions?.rows
    const after = image.partitions?.rows
    if (before instanceof PartitionRows && after instanceof PartitionRows)
      return new TableDelta(() => after.since(before))
  }
  return new TableDelta<unknown>(() => controllerMachine().changes(older, image)[name])
}

const tableNames = Object.entries(controller)
  .filter(([, { kind }]) => kind === 'table')
  .map(([name]) => name as TableName)

const noChanges: Iterable<never> = Object.freeze({ [Symbol.iterator]: () => [].values() })

/** Copying this is much cheaper than adding a property for each table. */
const unchangedDelta = {
  fromOffset: 0,
  offset: 0,
  image: undefined,
  ...Object.fromEntries(tableNames.map((name) => [name, noChanges])),
}
