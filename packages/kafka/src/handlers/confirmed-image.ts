import { within } from '@quorate/base/internal'
import type { Controller } from '@quorate/controller'
import type { Image } from '@quorate/store'
import { type Failure, failure } from '../failure.ts'
import type { Call, Services } from './handler.ts'

/** Milliseconds that a description keeps its memory in any case, so that a distant controller fails no burst of them. */
const graceMs = 500

const gaveWay = failure(
  'REQUEST_TIMED_OUT',
  'repeat the request, because this broker has not yet confirmed that its metadata is current, and other requests wait',
)

/** The image with every change that was acknowledged before the request. A long wait for it stalls no other connection. */
export async function confirmedImage(
  { memory }: Call,
  { controller, clock }: Services,
): Promise<Image<Controller> | Failure> {
  const confirming = controller.confirmedImage()
  return (
    (await within(clock, graceMs, confirming, undefined)) ?? memory.unlessWanted(confirming, gaveWay, clock)
  )
}
