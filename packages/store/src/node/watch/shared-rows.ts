import { afterOthers } from '@quorate/base/internal'
import { RowMap } from '../../state-machine/image/row-map.ts'
import type { State } from '../../state-machine/image/state.ts'

/**
 * The same state as `rebuilt`, whose tables on the heap share their unchanged rows and indexes with `live`. A subscriber may keep it
 * for any time, and it then costs only the difference. A comparison with the node's states skips what they share.
 */
export async function withSharedRows(rebuilt: State, live: State): Promise<State> {
  const images = rebuilt.images.slice()
  for (const [slot, image] of images.entries()) {
    const other = live.images[slot]
    if (!(image instanceof RowMap && other instanceof RowMap)) continue
    const steps = image.derivedFrom(other)
    let step = steps.next()
    for (; step.done !== true; step = steps.next()) await afterOthers()
    images[slot] = step.value
  }
  return rebuilt.withImages(images)
}
