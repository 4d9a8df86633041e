import { type ControllerImage, emptyImage, imageOffset } from '@quorate/controller/fold'

/**
 * Checks that the definition of an image contains the controller's tables.
 *
 * @throws TypeError that names `call` and a missing table
 */
export function checkImage(call: string, image: ControllerImage): void {
  const missing = Object.keys(emptyImage()).find((name) => !(name in Object(image)))
  if (missing !== undefined)
    throw new TypeError(
      `${call}: expected an image of the controller, but it has no '${missing}'; put the controller's parts at the top level of the definition, as in { ...controller, myTable }, and not in a scope`,
    )
  // It also checks their record ids and fields.
  imageOffset(image)
}
